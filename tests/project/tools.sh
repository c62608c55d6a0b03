#!/bin/bash
# Tests the scripts of the build itself, on small trees and mocks made for the purpose: how many
# compilers start, which systems and versions of SimGrid are refused, which Python is used, which
# includes tests/project/style.sh refuses, which failures tools/test reports, and which files
# tools/lint and g++ read.
set -uo pipefail
tree=$(dirname "$(readlink -f "$0")")/../..
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
problems=0

# expect STATUS PATTERN COMMAND...: the pattern is matched against its output, joined into one line.
expect() {
  local wanted=$1 pattern=$2 status=0 output
  shift 2
  output=$("$@" 2>&1 | tr -s ' \n' ' ') || status=$?
  [[ $status == "$wanted" && $output =~ $pattern ]] && return
  echo "tools: $*: expected status $wanted and \"$pattern\", got $status and: $output"
  problems=$((problems + 1))
}

expect 2 'no tests for "nothing".* such as sim/core,' "$tree/tools/test" nothing
expect 2 'such as models/replication/raft,' "$tree/tools/test" models/replication/raft/systems/

# In this tree, every tool is a mock. It fails if its command line matches $FAIL, and kills its
# shell if it matches $KILL.
mkdir -p mocked/{.ci,bin,tools,tests/{plugin,project}}
cat > mocked/mock <<'END'
#!/bin/bash
case ${0##*/} in
  jobs) echo "${JOBS:-${OMP_NUM_THREADS:-1}}" ;;
  ninja) printf '%s\n' {a,b}/Unity/unit.o "a.o: CXX_COMPILER" ;;
  changed) [[ $* == --unchanged ]] && echo "${UNCHANGED:-}" && exit ;&
  cmake | ctest | lint) echo "${0##*/} $*" >> calls; echo a.cpp ;;
  clang-*) echo "version ${0##*-}.0" ;;
esac
[[ ! "$0 $*" =~ ${KILL:-^$} ]] || kill "$PPID"
[[ ! "$0 $*" =~ ${FAIL:-^$} ]]
END
chmod +x mocked/mock
for tool in bin/{cmake,ctest,ninja,shellcheck,clang-format-14,clang-tidy-22} \
            .ci/changed tools/{configure,jobs,lessons,lint,setup} \
            tests/{plugin/abi,project/course}.py; do
  ln -s "$work/mocked/mock" "mocked/$tool"
done
cp "$tree/tools/test" mocked/tools
mkdir -p mocked/build/tools/lib/faultline
touch mocked/{a.cpp,build/tools/lib/faultline/python_bridge.so}
for name in a b; do
  mkdir -p "mocked/build-gcc-quick/$name/Unity"
  echo "#include \"$work/mocked/$name.cpp\"" > "mocked/build-gcc-quick/$name/Unity/unit"
done
git -C mocked init -q && git -C mocked add a.cpp tools/test
tier() { env PATH="$work/mocked/bin:$PATH" CHROMIUM=/bin/true "${@:2}" mocked/tools/test "$1"; }
ci() { tier --ci "$@"; }
for jobs in "" 1; do  # with and without the memory for steps in the background
  expect 0 'all 17 steps passed \(0 not run, 0 comparisons skipped' ci JOBS=$jobs
  expect 1 'FAILED: JavaScript and Python lint \(' ci JOBS=$jobs FAIL='lint js'
  expect 1 'FAILED: g\+\+ build \(' ci JOBS=$jobs FAIL='--build build-gcc'
  expect 1 'FAILED: tests, sanitized tests \(' ci JOBS=$jobs FAIL=ctest
done
expect 1 'FAILED: tests, linters and lessons \(' ci KILL='lint js'
expect 1 'FAILED: tests, linters and lessons \(' ci KILL='ctest --test-dir build '
expect 1 'FAILED: build \(' ci FAIL='--build build '

# A group of tests is left out only if its inputs are unchanged.
expect 1 '^$' grep -e '-E [^ ]*.*tools/lab/' mocked/calls
expect 0 'not run: lab .*not run: sanitizers .*all 14 steps passed' ci UNCHANGED='lab sanitizers'
expect 0 '--quick\|tools/lab/\)' grep -e -E mocked/calls

# g++ reads a unit if one of its sources has changed, or if it had warnings.
expect 0 'headers a/Unity/unit.o $' grep gcc-quick mocked/calls
echo warning > mocked/build-gcc-quick/b/Unity/unit.o.warnings
expect 1 'FAILED: g\+\+ build \(' ci FAIL=b/Unity/unit.o

mkdir -p mocked/build/Testing/Temporary
{ printf 'SKIPPED: there is no %s\n' this that
  printf '1/3 Testing: %s\nTest time =  %s sec\n' slow 45.10 quick 0.20 'the slowest' 120.00
} > mocked/build/Testing/Temporary/LastTest.log
expect 0 'slowest tests, in seconds: +120 the slowest +45 slow SKIPPED' ci
expect 0 'no that .*outside data: 2\. The data comes from .* 2 comparisons skipped' ci

# The mark advances only if the tree is committed and all checks pass.
commit() { git add -A && git -c user.name=test -c user.email=test@localhost commit -qm "$1"; }
expect 1 'FAILED: committed \(' tier --mark
(cd mocked && echo calls > .gitignore && rm calls && commit mocks)
expect 1 'FAILED: C\+\+ lint \(' tier --mark FAIL='lint --changed'
expect 1 'FAILED: g\+\+ build \(' tier --mark FAIL='--build build-gcc'
expect 1 'FAILED: tests, sanitized tests \(' tier --mark FAIL=ctest
expect 1 'FAILED: all checks ran \(' tier --mark CHROMIUM=none
expect 1 '^$' grep -e --mark mocked/calls
expect 0 'Now commit' tier --mark
expect 0 'changed --mark' cat mocked/calls

# Sixteen cores, with 7 GB free, then 70 GB, then in containers of 4 GB and 1 GB.
mkdir -p machine/{proc,sys/fs/cgroup}
jobs_with() {
  echo "MemAvailable: $(($1 << 20)) kB" > machine/proc/meminfo
  echo "$2" > machine/sys/fs/cgroup/memory.max
  OMP_NUM_THREADS=16 CMAKE_BUILD_PARALLEL_LEVEL=${3:-} "$tree/tools/jobs" machine
}
expect 0 '^3 $' jobs_with 7 max
expect 0 '^16 $' jobs_with 70 max
expect 0 '^2 $' jobs_with 70 $((4 << 30))
expect 0 '^1 $' jobs_with 70 $((1 << 30))
expect 0 '^5 $' jobs_with 7 max 5
expect 2 'CMAKE_BUILD_PARALLEL_LEVEL is "many"' jobs_with 7 max many

# setup_on KERNEL ID VERSION: on a mock of that system, which has no package and installs none.
mkdir mocks
setup_on() {
  printf '#!/bin/sh\necho %s\n' "$1" > mocks/uname
  printf '#!/bin/sh\nexit 1\n' | tee mocks/{apt-get,sudo} > mocks/dpkg-query
  chmod +x mocks/*
  printf 'ID=%s\nVERSION_ID=%s\n' "$2" "$3" > os-release
  PATH=$work/mocks:$PATH FAULTLINE_OS_RELEASE=$work/os-release "$tree/tools/setup"
}
expect 2 '^setup: cannot set up macOS' setup_on Darwin "" ""
expect 2 '^setup: cannot set up ubuntu 22.04' setup_on Linux ubuntu 22.04
expect 2 '^setup: cannot set up debian 11' setup_on Linux debian 11
expect 1 '^setup: installing libc6-dev' setup_on Linux ubuntu 24.04
printf '#!/bin/sh\necho 12.2.0\n' > mocks/g++
expect 1 '^setup: needs GCC 16 .* tools/toolchain installs it' setup_on Linux debian 12

# In this tree, all packages are installed, and the build is a mock. It has the models in Python if
# .venv has Python 3.14.
mkdir -p fresh/{bin,build/{quickstart,tools/{faultline,lib/faultline}},tools/{lab,report}}
cp "$tree"/{.python-version,pyproject.toml} fresh
cp "$tree"/tools/{quickstart,setup,jobs} fresh/tools
touch fresh/{build/quickstart/report.html,tools/{lab,report}/package-lock.json}
cat > fresh/mock <<'END'
#!/bin/bash
case "${0##*/} $*" in
  dpkg-query*) echo installed ;;
  "cmake --version") echo 4.4.0 ;;
  cmake*) [[ ! -e .venv/bin/python3.14 ]] || touch build/tools/lib/faultline/python_bridge.so ;;
  "python3.14 --version") [[ $HAS_3_14 ]] && echo 3.14.0 ;;
  "python3 --version") [[ ! -e .python-version ]] && echo "$DEFAULT" ;;  # as under pyenv
  python*venv*) mkdir -p "$4/bin" && cp "$0" "$4/bin" && cp "$0" "$4/bin/python" ;;
esac
END
chmod +x fresh/mock
for tool in bin/{cmake,dpkg-query,npm,python3,python3.14} tools/configure \
            build/tools/faultline/faultline; do
  ln -s "$work/fresh/mock" "fresh/$tool"
done
# quickstart DEFAULT-PYTHON [HAS-3.14]
quickstart() { PATH=$work/fresh/bin:$PATH DEFAULT=$1 HAS_3_14=${2:-} fresh/tools/quickstart; }
expect 1 '^setup: needs Python 3.14 or later.* tools/toolchain installs it' quickstart 3.11.2
expect 0 'all but the models in Python, which need Python 3.14.* Try next' quickstart 3.15.1
expect 0 'building quickstart: faultline compare .* Try next' quickstart 3.15.1 yes

expect 0 'Build files have been written' cmake -S "$tree" --preset dev -B "$work/preset"

# A newer clang on the PATH is not the one that is configured.
mkdir bin
printf '#!/bin/sh\necho 99.0.0\n' > bin/clang++-99
printf '#!/bin/sh\necho "$@"\n' > bin/cmake
chmod +x bin/*
PATH=$work/bin:$PATH expect 0 'CXX_COMPILER=/usr/bin/clang\+\+-22 ' \
  "$tree/tools/configure" "$work/clang" --clang

# A warning is kept beside the object until its source is mended. An error is still an error.
# compiles SOURCE STATUS PATTERN
compiles() {
  echo "$1" > a.cpp
  CCACHE_DIR=$work/ccache expect "$2" "$3" "$tree/tools/compile" g++ -Wall -o a.o -c a.cpp
  expect 0 "$3" cat a.o.warnings
}
compiles 'void f() { int unused; }' 0 'warning: unused'
compiles 'void f() { int unused; }' 0 'warning: unused'  # from ccache
compiles 'void f() {}' 0 '^$'
compiles 'void f() {' 1 'error'

# The quick build with g++ has every unit's errors and warnings.
# skims SOURCE STATUS PATTERN
skims() {
  echo "$1" > part.cpp
  echo '#include "part.cpp"' > unit.cpp
  CCACHE_DIR=$work/ccache expect "$2" "$3" \
    "$tree/tests/project/skim.sh" g++ -Wall -o b.o -c unit.cpp
}
skims 'void f() {' 1 'error'
skims 'void f() { int unused; }' 0 'warning: unused'
expect 0 'warning: unused' cat b.o.warnings
expect 0 '^$' nm --quiet b.o

# ccache serves a second clone, though its precompiled header holds another path. A change to that
# header is still noticed.
# in_clone NAME VALUE: builds a program that exits with the header's value, and runs it.
in_clone() (
  local clone=$work/$1 clang=clang++-22
  mkdir -p "$clone"/{tools,build} && cp "$tree/tools/compile" "$clone/tools" && cd "$clone/build" ||
    exit
  echo "#define VALUE $2" > all.hpp
  echo 'int main() { return VALUE; }' > ../main.cpp
  "$clone/tools/compile" "$clang" -MD -MF all.d -o all.hpp.pch -c "$PWD/all.hpp"
  sleep 1  # ccache distrusts a file that changed in the same second
  CCACHE_DIR=$work/ccache CCACHE_STATSLOG=log "$clone/tools/compile" "$clang" -Xclang -include-pch \
    -Xclang "$PWD/all.hpp.pch" -Xclang -include -Xclang "$PWD/all.hpp" \
    -o main.o -c "$clone/main.cpp"
  cat log && "$clang" main.o && ./a.out
)
expect 3 ' cache_miss' in_clone first 3
expect 3 'cache_hit' in_clone second 3
expect 4 ' cache_miss' in_clone third 4

expect 1 'model/node.hpp includes the private' cmake -DTO="$work/staged" -DFROM="$tree/sim" \
  -DHEADERS=model/node.hpp -P "$tree/cmake/stage_headers.cmake"

mkdir -p include/simgrid
for version in 3.31 4.1; do
  printf '#define SIMGRID_VERSION_%s %s\n' MAJOR "${version%.*}" MINOR "${version#*.}" \
    > include/simgrid/version.h
  expect 1 "SimGrid: Found unsuitable version \"$version\".*3\.32" \
    cmake -S "$tree" -B build -G Ninja -DSimGrid_INCLUDE_DIR="$work/include"
done

mkdir -p styled/{tests/project,docs,sim/core}
cp "$tree/tests/project/links.mjs" styled/tests/project/
echo '[a page](page.md)' > styled/docs/README.md
touch styled/docs/page.md
echo 'struct Example {};' > styled/sim/core/example.hpp
# includes FILE HEADER STATUS PATTERN
includes() {
  mkdir -p "styled/${1%/*}"
  echo "#include <$2>" > "styled/$1"
  expect "$3" "$4" "$tree/tests/project/style.sh" styled
  rm "styled/$1"
}
includes sim/run/a.cpp sim/model/a.hpp 0 'no problems'
includes sim/model/a.cpp sim/run/a.hpp 1 'sim/model comes before sim/run'
includes sim/experiment/a.cpp models/a.hpp 1 'nothing from models/'
includes sim/ninth/a.cpp vector 1 'none of the groups'
includes sim/engine/simgrid/a.cpp simgrid/s4u.hpp 0 'no problems'
includes sim/engine/a.cpp simgrid/s4u.hpp 1 'only sim/engine/simgrid'

# A file of the release stays exempt when it is moved and then rewritten; a part split off is new.
git init -q linted && cd linted && mkdir tools || exit 2
cp "$tree/tools/lint" tools/
seq 100 > old.cpp
commit release
git tag 5dcfb85
git mv old.cpp moved.cpp
commit move
seq 30 > moved.cpp
seq 31 100 > split.cpp
commit split
touch untracked.hpp
expect 0 '^split.cpp untracked.hpp $' tools/lint --list cpp

# A change reaches the files that include it. Without a mark that can be trusted, it reaches all.
git init -q ../marked && cd ../marked && mkdir .ci build cmake sim plugin || exit 2
cp "$tree/.ci/changed" .ci
echo build > .gitignore
echo base.hpp > cmake/public_headers.txt
compiled_with() { echo "[{\"command\": \"c++ $*\"}]" > build/compile_commands.json; }
compiled_with -O2 -c /here/sim/top.cpp
touch sim/{base.hpp,other.cpp}
echo '#include "sim/base.hpp"' > sim/middle.hpp
echo '#include "middle.hpp"' > sim/top.cpp
echo '#include <faultline/middle.hpp>' > plugin/mine.cpp
commit first
all='^plugin/mine.cpp sim/base.hpp sim/middle.hpp sim/other.cpp sim/top.cpp $'
expect 0 "$all" .ci/changed
.ci/changed --mark
expect 0 '^$' .ci/changed
expect 0 '^packages plug-ins lab sanitizers $' .ci/changed --unchanged
echo '// changed' > sim/base.hpp
commit second
expect 0 '^plugin/mine.cpp sim/base.hpp sim/middle.hpp sim/top.cpp $' .ci/changed
expect 0 '^packages lab sanitizers $' .ci/changed --unchanged
.ci/changed --mark
touch sim/new.cpp
expect 0 '^sim/new.cpp $' .ci/changed
rm sim/{new,other}.cpp
expect 0 '^sim/top.cpp $' .ci/changed
git checkout -q sim
touch .clang-tidy
expect 0 "$all" .ci/changed
expect 0 '^ $' .ci/changed --unchanged
mv .clang-tidy cmake/new.cmake
compiled_with -O2 -c /elsewhere/sim/top.cpp
expect 0 '^$' .ci/changed
expect 0 '^lab sanitizers $' .ci/changed --unchanged
compiled_with -O1 -c /here/sim/top.cpp
expect 0 "$all" .ci/changed
compiled_with -O2 -c /here/sim/top.cpp
expect 0 "$all" env CLANG_TIDY="echo 99.0.0" .ci/changed
sed -i 's/^[0-9a-f]*/0123456789abcdef/' .ci/checked
expect 0 "$all" .ci/changed

echo "tools: $problems problems"
(( problems == 0 ))
