# Checks a Helm chart on each pull request, and keeps one comment with the result up to date. Copy this file to
# .github/workflows/ in the chart's repository, and replace OWNER/replisim and COMMIT with your copy of replisim. Set
# LOAD, and correct the paths `chart` and `prod.yaml` in both jobs. The base branch must already have the chart.
# To run your own scenarios too, add the input `scenarios`. .github/actions/check/action.yml describes all inputs.
name: replisim check
on:
  pull_request:
    # A line "replisim-accept: ID,ID" in the description accepts findings, so an edit repeats the check.
    types: [opened, synchronize, reopened, edited]
  # A merge queue waits for each required check. The job is skipped there, which counts as a success, because the queue
  # does not know what a description has accepted.
  merge_group:
  # The action caches replisim and its runs. Pull requests share only a cache that their base branch has saved.
  push:
    branches: [main]
  # A pull request is judged only for what it makes worse, and partly at a lower load. Each night judges the whole chart.
  schedule:
    - cron: "17 3 * * *"

permissions:
  contents: read
  pull-requests: write

# Cancel the check of an older commit, so that it cannot overwrite the comment.
concurrency:
  group: replisim-check-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

env:
  # Set this to the load of your cluster.
  LOAD: --data 100GiB --ingest 30GB/day --writes 10/s --measurements 4

jobs:
  check:
    if: github.event_name == 'pull_request' || github.event_name == 'push'
    runs-on: ubuntu-latest
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 2
      # The checkout is the merge of the pull request, so its first parent is the base branch.
      - run: git worktree add --detach "$RUNNER_TEMP/base" HEAD^1
      # Each file appears only if helm succeeds. Otherwise the comment reports that it is missing.
      # If the chart has dependencies, run `helm dependency build` on both copies first.
      - run: |
          render() { helm template arc "$1/chart" --values "$1/prod.yaml" >rendering.yaml && mv rendering.yaml "$2"; }
          render "$RUNNER_TEMP/base" base.yaml
          render . rendered.yaml
      - uses: OWNER/replisim/.github/actions/check@COMMIT
        if: ${{ !cancelled() }}
        # A push only fills the cache. Its pull request has had the verdict.
        continue-on-error: ${{ github.event_name == 'push' }}
        with:
          manifests: rendered.yaml
          from: base.yaml
          options: ${{ env.LOAD }}
          budget: 60m
          # To skip the build, name the tarball of the same release:
          # tarball: https://github.com/OWNER/replisim/releases/download/v0.6.0/replisim-0.6.0-linux-x86_64.tar.gz
          # sha256: CHECKSUM

  nightly:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 200
    steps:
      - uses: actions/checkout@v7
      - run: helm template arc chart --values prod.yaml >rendered.yaml
      - uses: OWNER/replisim/.github/actions/check@COMMIT
        with:
          manifests: rendered.yaml
          # Defects of Arc that no setting avoids do not fail this job. Add --accept for what you have reviewed.
          options: ${{ env.LOAD }} --fail-on manifests
          budget: 180m
