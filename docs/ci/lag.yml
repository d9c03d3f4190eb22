# Fails a pull request that increases the replication lag of your scenarios, and comments with the comparison. Copy this
# file to .github/workflows/. The first push to main creates the database that pull requests are compared with.
name: lag
on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read
  pull-requests: write

jobs:
  lag:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      # Add a step here that installs replisim (docs/install.md).
      - uses: actions/cache/restore@v5
        with: { path: main.db, key: lag- }
      - run: replisim sweep scenarios --seeds 1..20 --no-verdict --db new.db
      - name: compare
        if: github.event_name == 'pull_request'
        env: { GH_TOKEN: "${{ github.token }}", PULL: "${{ github.event.number }}" }
        run: |
          replisim report new.db --against main.db --gate lag.p99=5% --markdown >lag.md || code=$?
          cat lag.md
          gh pr comment "$PULL" --edit-last --create-if-none --body-file lag.md ||
            echo "::warning::The comment could not be written, as in a pull request from a fork. The log has the result."
          exit "${code:-0}"
      - if: github.event_name == 'push'
        run: mv new.db main.db
      - if: github.event_name == 'push'
        uses: actions/cache/save@v5
        with: { path: main.db, key: "lag-${{ github.sha }}" }
