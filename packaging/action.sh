#!/usr/bin/env bash
# The steps of action.yml:  action.sh download | install | run | export
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
folder=$RUNNER_TEMP/faultline
archive=$folder/archive.tar.gz

# Takes the archive from the release $REF of $REPOSITORY. If there is none, it sets the output `key`
# to a name for the sources of the action.
step_download() {
  mkdir -p "$folder"
  [ -f "$folder/begun" ] || date +%s >"$folder/begun"
  rm -f "$archive"
  local release=$GITHUB_SERVER_URL/$REPOSITORY/releases/download/$REF
  local name=faultline-${REF#v}-linux-x86_64.tar.gz
  get() { curl --fail --silent --location --retry 3 --output "$folder/$1" "$release/$1"; }
  if [[ $REF == v* ]] && get SHA256SUMS && get "$name"; then
    (cd "$folder" && sha256sum --check --ignore-missing SHA256SUMS)
    mv "$folder/$name" "$archive"
    return
  fi
  local sum
  sum=$(cd "$root" && find CMake* cmake packaging harness checkers nemeses workloads targets \
    -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum)
  echo "key=faultline-${sum%% *}" >>"$GITHUB_OUTPUT"
}

step_install() {
  if [ ! -f "$archive" ]; then
    local built
    built=$("$root/faultline" package --archive)
    cp "$built" "$archive"
  fi
  tar -xzf "$archive" -C "$folder" --strip-components 1
  echo "$folder/bin" >>"$GITHUB_PATH"
  # Ubuntu lets only root use namespaces. A runner of GitHub's own is discarded after the job, so it
  # may be changed.
  local setting=kernel.apparmor_restrict_unprivileged_userns
  if [ "${RUNNER_ENVIRONMENT:-}" = github-hosted ] && [ "$(id -u)" != 0 ] &&
    [ "$(sysctl -n $setting 2>/dev/null)" = 1 ]; then
    sudo sysctl $setting=0
  fi
}

# The runner takes a line such as `::error::x` or `::add-mask::x` for a command, and we print what
# nodes and tests have written. So the runner ignores commands until the rest of the step has ended.
# Both streams share one pipe, since the runner reads two in any order.
stop_commands() {
  local token
  token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' ')
  echo "::stop-commands::$token"
  exec > >(trap '' INT TERM; cat; printf '\n::%s::\n' "$token") 2>&1
}

# Prints how many seconds the command may run, or 0 if there is no limit.
seconds_left() {
  local minutes=${STOP_AFTER_MINUTES:-} begun now left
  if [ "${RUNNER_ENVIRONMENT:-}" = github-hosted ]; then minutes=${minutes:-330}; fi
  if [ -z "$minutes" ]; then echo 0; return; fi
  if [[ ! $minutes =~ ^[1-9][0-9]{0,5}$ ]]; then
    echo "faultline: stop-after-minutes: expected a whole number of minutes from 1" >&2
    return 254
  fi
  now=$(date +%s)
  begun=$(cat "$folder/begun" 2>/dev/null || echo "$now")
  left=$((begun + minutes * 60 - now))
  echo $((left > 0 ? left : 1))
}

step_run() {
  stop_commands
  local seconds
  seconds=$(seconds_left)
  # xargs splits the words and removes quotes, but expands nothing.
  xargs printf '%s\0' <<<"$ARGS" >"$folder/words"
  mapfile -d '' words <"$folder/words"
  # Some commands, such as maelstrom, write neither of these files, and a shard has no verdict.
  if [[ " ${words[*]} " != *' --shared '* &&
    $(faultline "${words[0]}" --help-all) == *--summary* ]]; then
    local ours=0  # The words after -- are the command that `run` tests.
    while [[ $ours -lt ${#words[@]} && ${words[ours]} != -- ]]; do ours=$((ours + 1)); done
    words=("${words[@]:0:ours}" --junit faultline.xml --summary "$GITHUB_STEP_SUMMARY"
      "${words[@]:ours}")
  fi
  # After SIGTERM, Faultline stores what it has and ends its own processes.
  exec timeout --foreground --preserve-status --verbose --kill-after 300 "$seconds" \
    faultline "${words[@]}"
}

# Copies what is to be uploaded. The job's page says which secrets were left out.
step_export() {
  local path said words=()
  stop_commands
  rm -rf "$folder/artifact" "$folder/unfinished"
  for path in faultline.xml results; do
    if [ -e "$path" ]; then words+=("$path"); fi
  done
  if [ ${#words[@]} = 0 ]; then return; fi
  if [ "${UPLOAD_SECRETS:-}" = true ]; then words+=(--keep-secrets); fi
  said=$(faultline export "${words[@]}" --to "$folder/unfinished")
  mv "$folder/unfinished" "$folder/artifact"
  if [ -z "$said" ]; then return; fi
  said+=$'\n'"To upload them, give the action 'upload-secrets: true'."
  echo "$said"
  printf '\n~~~\n%s\n~~~\n' "$said" >>"$GITHUB_STEP_SUMMARY"
}

"step_$1"
