# Tests the cluster of your Compose file with Faultline. Copy it to .github/workflows/faultline.yaml of
# your repository, and change the values below. The verdict is on the job's page, the report in its
# artifact.
name: faultline
on:
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

env:
  FAULTLINE: OWNER/faultline  # the repository that the package is made from
  FAULTLINE_REF: main  # better a commit: the package is made anew only if this changes
  COMPOSE: compose.yaml
  TARGET: etcd  # or the folder with your target.json
  SECONDS_EACH: 60

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 60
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

      # Add what your client needs to the last line.
      - name: image
        run: |
          [ -f faultline.deb ] || docker run --rm -v "$PWD:/src" -w /src debian:12 sh -c \
            'apt-get update && cp "$(.faultline/faultline package)" faultline.deb'
          mkdir -p .image && cp faultline.deb .image
          docker build -t faultline -f - .image <<'END'
          FROM debian:12
          COPY --from=docker:cli /usr/local/bin/docker /usr/local/bin/
          COPY faultline.deb /
          RUN apt-get update && apt-get install -y --no-install-recommends \
            /faultline.deb nftables iproute2 python3
          END

      # At once, and not only after a job that has passed.
      - uses: actions/cache/save@v6
        if: steps.package.outputs.cache-hit != 'true'
        with:
          path: faultline.deb
          key: ${{ steps.package.outputs.cache-primary-key }}

      - name: cluster
        run: docker compose -f "$COMPOSE" up -d --wait

      # In the host's network, where the containers can be reached, and among its processes, whose
      # networks it may enter. Fails the job if it is invalid (1), unknown (2), or could not be done
      # (254, 255).
      - name: test
        run: |
          docker run --rm --network host --pid host --security-opt apparmor=unconfined \
            --cap-add SYS_ADMIN --cap-add NET_ADMIN --cap-add SYS_PTRACE \
            -v /var/run/docker.sock:/var/run/docker.sock -v "$PWD:$PWD" -w "$PWD" faultline \
            faultline test --compose "$COMPOSE" --target "$TARGET" --time-limit "$SECONDS_EACH" \
            --junit faultline.xml --summary summary.md

      - if: always()
        run: |
          docker compose -f "$COMPOSE" logs >cluster.log 2>&1 || true
          sudo chown -R "$USER" results summary.md faultline.xml || true
          [ ! -f summary.md ] || cat summary.md >>"$GITHUB_STEP_SUMMARY"

      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: faultline
          path: |
            cluster.log
            faultline.xml
            results
            !results/**/latest
