# Runs the scenarios of a repository with new seeds every night, and fails if any run does. A scenario that names no
# release runs replisim's own implementation, not Arc. For pull requests, use check.yml. Copy this file to
# .github/workflows/. The program comes from the image that docs/ci/Dockerfile builds.
name: scenarios
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency: replisim-scenarios

jobs:
  sweep:
    runs-on: ubuntu-latest
    timeout-minutes: 75
    container:
      image: registry.example.com/replisim:0.6.0
      # The image's own user may not write to the checkout.
      options: --user root
    steps:
      - uses: actions/checkout@v7
      - name: sweep
        env:
          SCENARIOS: .
        # Each night has a hundred seeds that no other night has.
        run: |
          day=$(($(date +%s) / 86400))
          seeds=$((day * 100))..$((day * 100 + 99))
          replisim sweep "$SCENARIOS" --seeds "$seeds" --timeout 2m --budget 1h \
            --db sweep.db --junit junit.xml
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: sweep-${{ github.sha }}
          path: |
            sweep.db
            junit.xml
          overwrite: true
