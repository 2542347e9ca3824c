# Tests your system with Faultline. Copy it to .github/workflows/faultline.yaml of your repository.
name: faultline
on:
  pull_request:
  schedule:
    - cron: "17 3 * * *"  # every night, with more seeds, and fresh ones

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
          args: >-
            test --target ./mystore
            --test-count ${{ github.event_name == 'schedule' && 50 || 3 }}
            --seed ${{ github.event_name == 'schedule' && 'random' || 1 }}
