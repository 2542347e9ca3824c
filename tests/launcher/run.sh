#!/bin/sh
# The launcher, in a project of three slow steps: it builds, becomes the program, builds again only
# what changed, and when it is killed (-9) the build ends with it. For a first test it builds only the
# program that suffices for that, and for each kind of `selftest` only what that needs.
#   run.sh LAUNCHER
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
fail() { echo "FAILED: $*"; exit 1; }
cp "$1" "$folder/faultline"
cd "$folder"
mkdir cmake harness checkers nemeses workloads targets tests
cp "${1%/*}/CMakePresets.json" .
cp "${1%/*}/tests/skips.py" tests
cp -R "${1%/*}/packaging" .

cat >CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 4.4)
project(slow NONE)
foreach(step 1 2 3)
  add_custom_command(OUTPUT step${step} DEPENDS ${CMAKE_SOURCE_DIR}/harness/words ${previous}
    COMMAND timeout --foreground 90 sh -c "echo >>${CMAKE_SOURCE_DIR}/steps; sleep 1; \
      while test -e ${CMAKE_SOURCE_DIR}/hold${step}; do sleep 0.1; done; touch step${step}"
    VERBATIM)
  set(previous step${step})
endforeach()
add_custom_target(faultline DEPENDS step3
  COMMAND sh -c "mkdir -p bin && cp ${CMAKE_SOURCE_DIR}/harness/words bin/faultline" VERBATIM)
add_custom_target(faultline-first
  COMMAND sh -c "mkdir -p bin && cp ${CMAKE_SOURCE_DIR}/harness/first bin/faultline-first" VERBATIM)
add_custom_target(archive DEPENDS faultline COMMAND echo The archive is /a.tar.gz)
enable_testing()
foreach(name checkers workload_checkers transactions import verdict)
  add_custom_target(${name}_test COMMAND sh -c "echo '${FAULTLINE_SANITIZE}' >${name}" VERBATIM)
  add_test(NAME ${name} COMMAND grep -x address,undefined ${name})
  set_tests_properties(${name} PROPERTIES LABELS unit)
endforeach()
add_test(NAME partly COMMAND sh -c "seq 5000; echo skipped: a part; test ! -e ../../broken")
set_tests_properties(partly PROPERTIES LABELS unit)
add_test(NAME no_unit_test COMMAND false)
add_custom_target(core_tests ALL COMMAND touch core.built)
add_custom_target(other_tests ALL COMMAND touch other.built)
add_custom_target(benchmarks COMMAND touch benchmarks.built)
add_test(NAME of_the_core COMMAND test ! -e ../../broken)
set_tests_properties(of_the_core PROPERTIES LABELS core)
END
printf '#!/bin/sh\necho "one: $*"\n' >harness/words
printf '#!/bin/sh\necho "first: $*"\n' >harness/first
chmod +x harness/words harness/first
export FAULTLINE_NO_INSTALL=1

[ "$(./faultline test --seed 1 2>err)" = 'first: test --seed 1' ] ||
  fail "it did not become the program that is built first: $(cat err)"
[ ! -e steps ] || fail "it built more than the first test needs"

./faultline selftest --sanitized >out 2>&1 || fail "the sanitized tests: $(cat out)"
grep -q '100% tests passed.* out of 6' out || fail "it did not run the unit tests: $(cat out)"
[ ! -e steps ] || fail "it built more than the sanitized tests need"
[ "$(tail -n 1 out)" = '  skipped partly: a part' ] || fail "it did not list a skip: $(cat out)"
touch broken
code=0
./faultline selftest --sanitized >out 2>&1 || code=$?
[ "$code" = 1 ] || fail "a sanitized test that fails ended with $code"

touch hold1 hold2  # These steps last until their files are removed.
./faultline test >out 2>err &
launcher=$!
until [ -s steps ]; do sleep 0.1; done  # the first step has begun
kill -9 $launcher
wait $launcher || true
rm hold1
flock -w 60 build/.lock true || fail "the build went on without the launcher"
rm hold2
sleep 3  # A build that went on without the lock would begin its last step in this time.
[ "$(wc -l <steps)" -lt 3 ] || fail "the last step has begun without the launcher"

[ "$(./faultline a b 2>err)" = 'one: a b' ] || fail "it did not become the program: $(cat err)"
grep -q 'steps on' err || fail "it did not say how many steps there are: $(cat err)"

: >steps
[ "$(./faultline c 2>err)" = 'one: c' ] || fail "the second use: $(cat err)"
if [ -s err ] || [ -s steps ]; then fail "it built again, though nothing had changed: $(cat err)"; fi

sleep 1
printf '#!/bin/sh\necho "two: $*"\n' >harness/words
[ "$(./faultline d 2>err)" = 'two: d' ] || fail "a changed source: $(cat err)"
grep -q 'sources changed' err || fail "it did not say why it built: $(cat err)"

# What somebody edits is named for CMake, which compiles it by itself from then on.
commit() { git add harness && git -c user.name=test -c user.email=test@localhost commit -qm test; }
echo '// one' >harness/edited.cpp
echo '// one' >harness/other.cpp
git init -q .
commit
: >build/release/edited
echo '// two' >harness/edited.cpp
./faultline f >out 2>err
[ "$(cat build/release/edited)" = harness/edited.cpp ] || fail "not named: what was edited"
commit
echo '// two' >harness/other.cpp
./faultline g >out 2>err
[ "$(wc -l <build/release/edited)" = 2 ] || fail "forgotten: what was edited before"

# expect_selftest CODE BUILT TESTS ARGUMENTS...: its exit code, what it builds, and how many it runs
expect_selftest() {
  expected="$1, $2, $3"
  shift 3
  rm -f build/release/*.built
  code=0
  ./faultline selftest "$@" >out 2>&1 || code=$?
  built=$(cd build/release && echo ./*.built | sed 's|\./||g; s|\.built||g')
  actual="$code, $built, $(sed -n 's/.* tests passed.* out of //p' out)"
  [ "$actual" = "$expected" ] || fail "selftest $*: $actual instead of $expected: $(cat out)"
}
expect_selftest 1 core 1
expect_selftest 254 core '' --al
rm broken
expect_selftest 0 core 1 --label-exclude 'two words'
tail -n 1 out | grep -q 'selftest --all$' || fail "it did not say what it left out: $(cat out)"
expect_selftest 1 'core other' 6 -L unit
expect_selftest 0 'core other' 2 -R 'partly|of_the_core'
expect_selftest 1 'benchmarks core other' 8 --all
expect_selftest 1 'benchmarks core other' 7 -LE '^core$' --all
./faultline selftest -R partly >out 2>&1 || fail "selftest: $(cat out)"
[ "$(tail -n 1 out)" = '  skipped partly: a part' ] || fail "it did not list a skip: $(cat out)"
# --changed passes on the numbers of the chosen tests, or ends if there is no choice.
mkdir tests/changed
echo 'import sys; print({"--changed": "0,0,0,6,8"}[sys.argv[2]])' >tests/changed/changed.py
expect_selftest 0 'core other' 2 --changed
expect_selftest 254 'core other' '' --changed=nowhere
./faultline selftest -N >out 2>&1 || fail "selftest -N: $(cat out)"

if [ "$(uname -m)" = x86_64 ] && command -v dpkg-query >/dev/null; then
  [ "$(./faultline package --archive 2>err)" = /a.tar.gz ] || fail "the archive: $(cat err)"
fi

echo 'message(FATAL_ERROR "no such luck")' >>CMakeLists.txt
code=0
./faultline e >out 2>err || code=$?
[ "$code" = 255 ] || fail "a build that fails ended with $code"
grep -q 'no such luck' err || fail "it did not show why the build failed: $(cat err)"
