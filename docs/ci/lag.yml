# For teams without Kubernetes manifests; the others use check.yml. Fails a pull request that makes any scenario worse
# for clients than it is on the base branch, and keeps one comment with the comparison up to date. Each branch supplies
# its own inputs, so an upgrade is compared too:
#
#   scenarios/    the scenarios
#   arc-release   one line with the release to simulate, such as 26.09.4
#   arc.toml      the configuration of the nodes; keys that it omits have the values of Arc's image
#
# Copy this file to .github/workflows/ once the base branch has these, and replace OWNER and CHECKSUM.
name: lag
on:
  pull_request:
  # A merge queue waits for each required check. The job is skipped there, which counts as a success.
  merge_group:

permissions:
  contents: read
  pull-requests: write

# Cancel the job of an older commit, so that it cannot overwrite the comment.
concurrency:
  group: replisim-lag-${{ github.ref }}
  cancel-in-progress: true

jobs:
  lag:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 2
      - name: install
        env:
          TARBALL: https://github.com/OWNER/replisim/releases/download/v0.6.0/replisim-0.6.0-linux-x86_64.tar.gz
          SHA256: CHECKSUM
        run: |
          mkdir "$RUNNER_TEMP/replisim"
          cd "$RUNNER_TEMP/replisim"
          curl --fail --silent --show-error --location --output replisim.tar.gz "$TARBALL"
          echo "$SHA256  replisim.tar.gz" | sha256sum --check
          tar -xzf replisim.tar.gz --strip-components=1
          echo "$PWD/bin" >>"$GITHUB_PATH"
      # The checkout is the merge of the pull request, so its first parent is the base branch.
      # If the gate is UNDECIDED for lack of seeds, its comment says how many to put here.
      - name: sweep
        run: |
          # Without these checks, replisim would sweep its own scenarios, or its own implementation instead of Arc.
          sweep() {
            [ -d scenarios ] || { echo "::error::The $1 has no folder named scenarios."; exit 1; }
            release=$(LC_ALL=C tr -cd '[:graph:]' <arc-release) || true
            [ -n "$release" ] || { echo "::error::The $1 names no release in the file arc-release."; exit 1; }
            replisim sweep scenarios --release "$release" --config arc.toml --seeds 1..30 --no-verdict --db "$2"
          }
          sweep "pull request" new.db
          git worktree add --detach "$RUNNER_TEMP/base" HEAD^1
          cd "$RUNNER_TEMP/base"
          sweep "base branch" "$GITHUB_WORKSPACE/main.db"
      # This step runs even after a failed one, so that the comment loses its old verdict.
      - name: compare
        if: ${{ !cancelled() }}
        env: { GH_TOKEN: "${{ github.token }}", PULL: "${{ github.event.number }}" }
        run: |
          export MARKER='<!-- replisim-lag -->'
          # The report begins with its verdict, also with exit code 3. After an error, it is empty.
          replisim report new.db --against main.db --gate all --markdown >"$RUNNER_TEMP/report.md" || code=$?
          [ -s "$RUNNER_TEMP/report.md" ] || echo '**The pull request was not compared.** The log has the error.' >"$RUNNER_TEMP/report.md"
          { echo "$MARKER"; cat "$RUNNER_TEMP/report.md"; } >lag.md
          cat lag.md
          # Other workflows comment as the same user, so the marker identifies this one's comment.
          comment() {
            issues=repos/$GITHUB_REPOSITORY/issues
            ids=$(gh api --paginate "$issues/$PULL/comments" --jq '.[]
              | select(.user.login == "github-actions[bot]" and (.body // "" | startswith(env.MARKER))) | .id') || return
            if [ -n "$ids" ]; then
              gh api --silent --method PATCH "$issues/comments/${ids%%[!0-9]*}" --field body=@lag.md
            else
              gh api --silent --method POST "$issues/$PULL/comments" --field body=@lag.md
            fi
          }
          comment ||
            echo "::warning::The comment could not be written, as in a pull request from a fork. The log has the result."
          exit "${code:-0}"
