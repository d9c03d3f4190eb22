#!/bin/sh
# The README's way from a chart to an applied fix prints what it shows. A mock of helm renders a sample manifest.
# usage: test_check_readme.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
unset GITHUB_ACTIONS
if ! command -v kustomize >/dev/null; then
    echo "SKIPPED: no kustomize"
    exit 77
fi
mkdir bin
ln -s "$program" bin/replisim
cp "$sources/tests/data/check/arc-reader-empty-dir.yaml" sample.yaml
printf '#!/bin/sh\ncat sample.yaml\n' >bin/helm
# shellcheck disable=SC2016 # for the mock
printf '#!/bin/sh\nkustomize build "$2"\n' >bin/kubectl
chmod +x bin/helm bin/kubectl
PATH=$scratch/bin:$PATH

prints_as_shown "$sources/README.md" 2
finish
