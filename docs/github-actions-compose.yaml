# Tests the cluster of your Compose file. Copy it to .github/workflows/faultline.yaml.
name: faultline
on: pull_request

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - run: docker compose up -d --wait
      - uses: OWNER/faultline@v0.1.0  # the repository that you take Faultline from
        with:
          args: test --compose compose.yaml --target etcd  # or the folder with your target.json
      - if: failure()
        run: docker compose logs
