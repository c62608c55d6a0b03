#!/bin/bash
# Checks what a compiler does not: which group may include which, how long lines may be, and where
# links lead.
# Prints file:line: what is wrong, and fails if anything is.
#
#   tests/project/style.sh [FOLDER]      FOLDER: the tree to look at; this one unless told otherwise
set -euo pipefail
shopt -s lastpipe      # the last part of a pipe counts problems in this shell
export LC_ALL=C.UTF-8  # columns are characters, not bytes
cd "${1:-$(dirname "$(readlink -f "$0")")/../..}"

most_columns=100

# All files that are or will be part of the project, of the kinds that people write by hand.
all_files() {
  if [[ -e .git ]]; then
    git ls-files --cached --others --exclude-standard
  else
    find . -name node_modules -prune -o -path './build*' -prune -o -type f -printf '%P\n'
  fi
}
code='\.(cpp|hpp|h|cmake|py|sh|js|mjs|cjs|css|html)$|(^|/)CMakeLists\.txt$'
scripts='^(tools|\.ci)/([^./]+/)*[^./]+$'
mapfile -t files < <(all_files | sort -u | grep -E "$code|$scripts" |
  while read -r file; do if [[ -f $file ]]; then echo "$file"; fi; done)
(( ${#files[@]} > 0 )) || { echo "style: found no files in $PWD" >&2; exit 2; }

problems=0

# complain WHAT: reads grep's FILE:LINE:TEXT and prints FILE:LINE: WHAT.
complain() {
  local file line rest
  while IFS=: read -r file line rest; do
    printf '%s:%s: %s: %s\n' "$file" "$line" "$1" "${rest:0:60}"
    problems=$((problems + 1))
  done
}

# search PATTERN FILE...: grep that is content to find nothing.
search() {
  local pattern=$1
  shift
  (( $# == 0 )) || grep -HnE -- "$pattern" "$@" || (( $? == 1 ))
}

# matching PATTERN: the files of such names.
matching() { printf '%s\n' "${files[@]}" | grep -E -- "$1" || true; }

# forbid FILES HEADERS WHAT [EXCEPT]: files whose paths match FILES, and not EXCEPT, include no
# header whose path begins with HEADERS.
forbid() {
  local checked
  mapfile -t checked < <(matching "$1" | grep -vE -- "${4:-^$}")
  search "^[[:space:]]*#[[:space:]]*include[[:space:]]*[<\"]($2)" "${checked[@]}" | complain "$3"
}

groups=(os core engine check model components scenario record run summary experiment findings)
for i in "${!groups[@]}"; do
  for later in "${groups[@]:i + 1}"; do
    forbid "^sim/${groups[i]}/" "(sim|faultline)/$later/" \
      "sim/${groups[i]} comes before sim/$later"
  done
done
matching '^sim/[^/]+/' | { grep -vE "^sim/($(IFS='|'; echo "${groups[*]}"))/" || true; } |
  sed 's/$/:1:/' | complain "in none of the groups of sim/"
forbid '^sim/' '(models|tools|tests)/' "sim/ includes nothing from models/, tools/ or tests/"
forbid '^(sim|models)/' '\.\./' "includes are paths from the root of the tree"
forbid . '(simgrid|xbt|smpi)[/.]' "only sim/engine/simgrid may include SimGrid" \
  '^(sim/engine/simgrid|tools/bench|tests/sim/engine)/'
forbid '^(models|sim)/' nlohmann/ "JSON is for sim/scenario/json and what stands on it" \
  '^sim/(core/exports|scenario/json|run|summary|experiment|check/(history|isolation))/'
forbid '^sim/run/metrics/' nlohmann/ "metrics are collected without JSON"

# Findings take their facts from typed records, so that a mistyped name does not compile.
mapfile -t worded < <(matching '^sim/findings/')
search '\<(Json|(member|number|string)_at|read_(record|summary))\>|fields(\[|\.(at|value|find))' \
  "${worded[@]}" | complain "findings look nothing up in JSON"

# Only fmt 9 declares it in <fmt/format.h>, too.
mapfile -t sources < <(matching '[.][ch]pp$')
search 'fmt::join\(' "${sources[@]}" | while IFS=: read -r file rest; do
  grep -q '<fmt/ranges.h>' "$file" || echo "$file:$rest"
done | complain "fmt::join needs <fmt/ranges.h>"

# Two types of one name in one namespace break each other silently, wherever both are linked.
mapfile -t headers < <(matching '^sim/.*[.]hpp$')
grep -noE '^(struct|class|enum class) [A-Za-z]+( final)?( :.*)? [{]' "${headers[@]}" |
  awk -F'[: ]' '{ name = ($1 ~ /^sim\/(record|summary|findings)/ ? "summary::" : "") }
    { name = name ($3 == "enum" ? $5 : $4) }
    name in seen && seen[name] != $1 { print $1 ":" $2 ":" name " is also in " seen[name] }
    { seen[name] = $1 }' | complain "a type's name stands for two"

# In a cycle of imports, the order of loading decides whether a module's constants are there yet.
for file in $(matching '^tools/lab/page/.*[.]mjs$'); do
  { grep -oP "(from |await import\()'\K[.][^']+" "$file" || true; } | sed "s,^,${file%/*}/," |
    xargs -r realpath -m --relative-to=. | sed "s,^,$file ,"
done | { tsort 2>&1 > /dev/null || true; } | sed -n 's/^tsort: \(tools.*\)/\1:1:/p' |
  complain "is in a cycle of imports"

# It adds 1 to what it compares, and so lets pass any two latencies in seconds.
mapfile -t tests < <(matching '^tests/.*[.][ch]pp$' | grep -v '/close_to[.]hpp$')
search 'doctest::Approx' "${tests[@]}" | complain "compare with close_to() of tests/support"

# A sentence in a template of the report cannot be broken without changing what it says.
search ".{$((most_columns + 1))}" "${files[@]}" |
  { grep -vE '^[^:]+\.mjs:.*[`'"'"'<]' || true; } | complain "more than $most_columns columns"
search $'\t' "${files[@]}" | complain "tab"
search '\<(TO''DO|FIX''ME|X''XX)\>' "${files[@]}" | complain "unfinished business"

# tools/new-model leaves these where a person has to write.
mapfile -t written < <(all_files | sort -u |
  grep -E '^(models|scenarios|tests)/.*[.](hpp|cpp|md|json)$' |
  while read -r file; do if [[ -f $file ]]; then echo "$file"; fi; done)
search 'TO BE WRITTEN' "${written[@]}" | complain "not written yet"

# What people read: links between pages break when files and headings are renamed.
mapfile -t pages < <(all_files | sort -u |
  grep -E '^((models|scenarios)/.*|tools/)?README[.]md$|^docs/|^CONTRIBUTING' |
  while read -r file; do if [[ -f $file && $file == *.md ]]; then echo "$file"; fi; done)
node tests/project/links.mjs "${pages[@]}" | complain "link leads nowhere"
for page in "${pages[@]}"; do
  [[ $page == docs/* && $page != docs/README.md ]] || continue
  grep -q '^<!-- Generated' "$page" || grep -qF "](${page#docs/})" docs/README.md ||
    complain "docs/README.md does not lead to it" <<< "$page:1:"
done

if (( problems > 0 )); then
  echo "style: $problems problems in ${#files[@]} files"
  exit 1
fi
echo "style: ${#files[@]} files, no problems"
