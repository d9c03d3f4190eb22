#!/bin/sh
# The README's way from a chart to an applied fix prints what it shows. A mock of helm renders a sample manifest.
# usage: test_check_readme.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
unset GITHUB_ACTIONS
if ! command -v kubectl >/dev/null; then
    echo "SKIPPED: no kubectl"
    exit 77
fi
export KUBECONFIG=/dev/null # kubectl only reads files here.
mkdir bin
ln -s "$program" bin/replisim
cp "$sources/tests/data/check/arc-reader-empty-dir.yaml" sample.yaml
printf '#!/bin/sh\ncat sample.yaml\n' >bin/helm
chmod +x bin/helm
PATH=$scratch/bin:$PATH

prints_as_shown "$sources/README.md" 2
finish
