# For a repository that holds scenarios only: copy this file to .github/workflows/ there. The program comes from the
# image that docs/ci/Dockerfile builds.
name: scenarios
on:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  sweep:
    runs-on: ubuntu-latest
    timeout-minutes: 75
    container:
      image: registry.example.com/replisim:0.2.0
      # The image's own user may not write to the checkout.
      options: --user root
    steps:
      - uses: actions/checkout@v7
      - name: sweep
        env:
          EVENT: ${{ github.event_name }}
          SCENARIOS: .
        # A pull request has the same few seeds each time, a night a hundred that no other night has.
        run: |
          day=$(($(date +%s) / 86400))
          seeds=$((day * 100))..$((day * 100 + 99)) budget=1h
          [ "$EVENT" != pull_request ] || { seeds=1..15 budget=10m; }
          replisim sweep "$SCENARIOS" --seeds "$seeds" --timeout 2m --budget "$budget" \
            --db sweep.db --junit junit.xml
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: sweep-${{ github.sha }}
          path: |
            sweep.db
            junit.xml
          overwrite: true
