# Checks a Helm chart on each pull request, and comments with the result. Copy this file to .github/workflows/ in the
# chart's repository, and set the values under `env`. The program comes from the image that docs/ci/Dockerfile builds.
name: replisim check
on:
  pull_request:

permissions:
  contents: read
  pull-requests: write

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    env:
      IMAGE: registry.example.com/replisim:latest
      CHART: ./chart
      VALUES: prod.yaml
      OPTIONS: --data 500GiB --ingest 12/min
      # If this file exists, only findings that it does not list fail the job. It is check.json of an earlier run.
      BASELINE: replisim-baseline.json
    steps:
      - uses: actions/checkout@v7
      - name: check
        env:
          GH_TOKEN: ${{ github.token }}
          PULL: ${{ github.event.number }}
        # The chart is rendered into a file, because a pipe would hide a failure of helm. The token of a pull request
        # from a fork cannot comment, so the result also goes into the summary of the job.
        run: |
          helm template arc "$CHART" --values "$VALUES" >rendered.yaml
          [ ! -f "$BASELINE" ] || OPTIONS="$OPTIONS --baseline $BASELINE"
          code=0
          docker run --rm --user "$(id -u)" --volume "$PWD:/results" --env GITHUB_ACTIONS "$IMAGE" \
            check rendered.yaml $OPTIONS --out replisim-check --junit junit.xml --markdown >check.md || code=$?
          cat check.md >>"$GITHUB_STEP_SUMMARY"
          [ ! -s check.md ] || gh pr comment "$PULL" --edit-last --create-if-none --body-file check.md || true
          exit "$code"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: replisim-check
          path: |
            replisim-check
            junit.xml
          overwrite: true
