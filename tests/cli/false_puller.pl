# A node that fetches wrongly: its requests have no right MAC and one nonce, and it takes whatever comes until the other
# side closes. It leads a cluster that lets everybody in. Prints its port.
# With the argument `announces-manifest`, its acks have the size in the manifest instead of the stored one.
use strict;
use warnings;
use IO::Socket::INET;
use MIME::Base64;

my %files;    # path => hash; of one registration

sub send_frame {
    my ($connection, $type, $json, $body) = @_;
    syswrite $connection, pack('NCa*', 1 + length $json, $type, $json) . ($body // '');
}

sub read_frame {
    my ($connection) = @_;
    my $bytes = '';
    while (length $bytes < 5 || length $bytes < 4 + unpack 'N', $bytes) {
        sysread($connection, $bytes, 65536, length $bytes) or return (0, '');
    }
    return unpack 'x4Ca*', $bytes;
}

sub name_of { my ($path) = @_; $path =~ tr{/}{-}; return "store-$path" }

# Until some bytes came behind an ack.
sub pull {
    my ($path) = @_;
    open my $known, '<', 'origin' or die;
    chomp(my $origin = <$known>);
    for (1 .. 50) {
        my $connection = IO::Socket::INET->new(PeerAddr => $origin) or return;
        send_frame $connection, 0x20,
          sprintf '{"path":"%s","node_id":"false-node","nonce":"%s","timestamp":%d,"hmac":"%s"}',
          $path, '1' x 64, time, '0' x 64;
        my $answer = '';
        while (sysread $connection, $answer, 65536, length $answer) { }
        if (length $answer > 5 && $answer =~ /"status":"ok"/) {
            my $body = substr $answer, 4 + unpack 'N', $answer;
            if (length $body) {
                open my $file, '>', name_of($path) . '.new' or die;
                print $file $body;
                close $file;
                rename name_of($path) . '.new', name_of($path);
                return;
            }
        }
        select undef, undef, undef, 0.2;
    }
}

sub register {
    my ($command) = @_;
    1 while $command =~ s/"payload":"([^"]*)"/decode_base64 $1/e;
    while ($command =~ /"path":"([^"]*)","sha256":"([^"]*)","size_bytes":(\d+)/g) {
        open my $hash, '>', name_of($1) . '.sha256' or die;
        print $hash "$2 $3";
        close $hash;
        next if fork;
        pull $1;
        exit;
    }
}

sub serve {
    my ($connection, $path) = @_;
    if (!open my $file, '<', name_of $path) {
        send_frame $connection, 0x21, '{"status":"error","code":"not_found","error":"absent","size_bytes":0,"sha256":""}';
    }
    else {
        local $/;
        my $body = <$file>;
        open my $hash, '<', name_of($path) . '.sha256' or die;
        my ($sha256, $size) = split ' ', <$hash>;
        send_frame $connection, 0x21,
          sprintf('{"status":"ok","size_bytes":%d,"sha256":"%s"}', $ARGV[0] ? $size : length $body, $sha256), $body;
    }
}

$SIG{CHLD} = 'IGNORE';
$SIG{PIPE} = 'IGNORE';
my $server = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 128) or die;
$| = 1;
print 'port ', $server->sockport, "\n";
while (my $connection = $server->accept) {
    next if fork;
    my ($type, $json) = read_frame $connection;
    if ($type == 1 && $json =~ /"coord_addr":"([^"]*)"/) {
        open my $origin, '>', 'origin' or die;
        print $origin "$1\n";
        close $origin;
        send_frame $connection, 2, '{"success":true,"leader_id":"false-node","nodes":null}';
    }
    elsif ($type == 4) {
        send_frame $connection, 5, '{"node_id":"false-node","timestamp":"2026-01-01T00:00:00Z"}';
    }
    elsif ($type == 0x20 && $json =~ /"path":"([^"]*)"/) {
        serve $connection, $1;
    }
    elsif ($type == 0x30 && $json =~ /"command_json":"([^"]*)"/) {
        register decode_base64 $1;
        send_frame $connection, 0x31, '{"status":"ok"}';
    }
    exit;
}
