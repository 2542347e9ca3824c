# Tests a system of yours with Faultline. Copy it to .github/workflows/faultline.yaml of your repository,
# and change the three values below. The verdict is on the job's page, the report in its artifact.
name: faultline
on:
  pull_request:
  schedule:
    - cron: "17 3 * * *"  # every night, with more seeds
  workflow_dispatch:

permissions:
  contents: read

env:
  FAULTLINE: OWNER/faultline  # the repository that the package is made from
  FAULTLINE_REF: main  # better a commit: the package is made anew only if this changes
  TARGET: ./mystore  # the folder with your target.json
  SEEDS: ${{ github.event_name == 'schedule' && '50' || '3' }}  # a minute each

jobs:
  test:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # What --env local needs: namespaces and mounts, networks, and the faster of two kinds of them.
      options: >-
        --cap-add SYS_ADMIN --cap-add NET_ADMIN --device /dev/net/tun
        --security-opt apparmor=unconfined
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7

      - id: package
        uses: actions/cache/restore@v6
        with:
          path: faultline.deb
          key: faultline-debian12-${{ env.FAULTLINE }}-${{ env.FAULTLINE_REF }}

      - uses: actions/checkout@v7
        if: steps.package.outputs.cache-hit != 'true'
        with:
          repository: ${{ env.FAULTLINE }}
          ref: ${{ env.FAULTLINE_REF }}
          path: .faultline

      # Add what your system needs to the last line, or build it in a step of its own.
      - name: install
        run: |
          apt-get update
          [ -f faultline.deb ] || cp "$(.faultline/faultline package)" faultline.deb
          apt-get install -y --no-install-recommends ./faultline.deb python3

      # At once, and not only after a job that has passed.
      - uses: actions/cache/save@v6
        if: steps.package.outputs.cache-hit != 'true'
        with:
          path: faultline.deb
          key: ${{ steps.package.outputs.cache-primary-key }}

      # Fails the job if it is invalid (1), unknown (2), or could not be done (254, 255).
      - name: test
        run: >-
          faultline test --target "$TARGET" --test-count "$SEEDS"
          --junit faultline.xml --summary "$GITHUB_STEP_SUMMARY"

      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: faultline
          path: |
            faultline.xml
            results
            !results/**/latest
