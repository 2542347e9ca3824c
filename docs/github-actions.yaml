# Tests your system with Faultline. Copy it to .github/workflows/faultline.yaml of your repository.
name: faultline
on:
  pull_request:
  schedule:
    - cron: "17 3 * * *"  # every night

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      # Build your system here.
      - uses: OWNER/faultline@main  # the repository that you take Faultline from
        with:
          args: test regressions
      - if: github.event_name == 'schedule'
        uses: OWNER/faultline@main
        with:
          args: campaign --target ./mystore --for 20m --seed random
          artifact: search
