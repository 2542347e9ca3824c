# A campaign as a GitHub workflow: copy it to .github/workflows/faultline.yaml. Seeds and targets are
# below; the verdict is on the job's page, JUnit and the failed runs are its artifact.
name: faultline
on:
  pull_request:
  schedule:
    - cron: "17 3 * * *"  # every night, with more seeds
  workflow_dispatch:

permissions:
  contents: read

jobs:
  campaign:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 120
    env:
      SEEDS: ${{ github.event_name == 'schedule' && '1-20000' || '1-500' }}
    steps:
      - uses: actions/checkout@v7

      # The program alone: it is right for these very sources and no others.
      - id: build
        uses: actions/cache/restore@v6
        with:
          path: |
            build/release/bin/faultline
            build/release/.built
            build/.packages
          key: faultline-debian12-${{ hashFiles('CMakeLists.txt', 'CMakePresets.json', 'cmake/**', 'harness/**', 'checkers/**', 'nemeses/**', 'workloads/**', 'targets/**') }}

      - name: build
        env:
          CACHED: ${{ steps.build.outputs.cache-hit }}
        run: |
          apt-get update
          if [ "$CACHED" = true ]; then
            # shellcheck disable=SC2046  # the list is meant to be split into words
            apt-get install -y --no-install-recommends $(cat build/.packages)
            touch build/release/.built  # the checkout is younger, its sources are not
          fi
          ./faultline --version

      # At once, and not only after a job that has passed.
      - uses: actions/cache/save@v6
        if: steps.build.outputs.cache-hit != 'true'
        with:
          path: |
            build/release/bin/faultline
            build/release/.built
            build/.packages
          key: ${{ steps.build.outputs.cache-primary-key }}

      # Fails the job if it is invalid (1), unknown (2), or could not be done (254, 255).
      - name: campaign
        run: >-
          ./faultline campaign --seeds "$SEEDS" --targets raft,paxos --dir campaign
          --junit campaign.xml --summary "$GITHUB_STEP_SUMMARY"

      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: campaign
          path: |
            campaign.xml
            campaign
            !campaign/**/latest
