# shellcheck shell=bash
# The parts of scripts/test --long, which sources this file. Each must take less than 20 minutes on two cores.

# PART, PACKAGES and TESTS; the last two are regular expressions. A test belongs to the first rule that matches its
# package and its name. The last rule matches everything, so a new test cannot be left out.
rules='
media       ^(media|conference)(/|$)  .
store       ^store(/|$)               .
billing     ^billing(/|$)             .
release     ^e2e$                     ^TestRelease
upgrade     ^e2e$                     ^TestUpgrade
patroni     ^e2e$                     ^TestPatroni
debian      ^e2e$                     ^TestDebian
sdk         ^e2e$                     ^TestSDK
video       ^e2e$                     ^TestVideo|RecordedVideo|LipSync
browsers    ^e2e$                     ^Test(ChatFiles|Domain|Film|MeetingBy|Softphone)|FromOneCommand|RelayedPages|WithoutMedia
meetings    ^e2e(/sites)?$            ^Test(Video|MeetingPage|Captions|Lobby|Firefox)
breakout    ^e2e(/sites)?$            ^Test(Breakout|Interpreter)
timing      ^e2e$                     MouthToEar|GapWhen|NoisyNeighbour|Thousand|LongQueue|ManyCalls|AudioSuffers|WithOnePort|LampsUnderLoad|RegistrationStorm|CostOf
timing      ^testenv/load$            ^TestCallerIsSmall
calls-1     ^e2e$                     ^Test[ABD]
calls-2     ^e2e$                     ^TestC
calls-3     ^e2e$                     ^Test[E-J]
calls-4     ^e2e$                     ^Test[K-N]
calls-5     ^e2e$                     ^Test[O-Q]
calls-6     ^e2e$                     ^Test[RS]
calls-7     ^e2e$                     .
survival-1  ^e2e/sites$               ^TestSurvivalAtOwn|^TestSurvivalOfUnlucky
survival-2  ^e2e/sites$               ^TestSurvival(At|On)
survival-3  ^e2e/sites$               ^TestSurvival
standby-1   ^e2e/sites$               ^TestStandbyOf(Two|Three)Sites
standby-2   ^e2e/sites$               ^TestStandbyOfPages
standby-3   ^e2e/sites$               ^TestStandby
database    ^e2e/sites$               Database|TimeToTheRoom
partitions  ^e2e/sites$               Cut|Bridged
services    ^e2e/sites$               ^Test(Emergency|Complaints|Fax)
failover    ^e2e/sites$               Killed|Frozen|Failover|Outlives|Takeover|Quorum|LosesItsDisk
sites       ^e2e/sites$               .
doors       ^e2e/tenants$             EachDoor|ActorTravels
tenants     ^e2e/tenants$             .
kubernetes  ^e2e/kubernetes$          .
lab         ^e2e/                     .
lab         ^testenv/lab$             .
tools       ^(testenv|chaos)/         .
node        ^(cli|server)(/|$)        .
callflow    ^callflow$                .
exploration /ownership/explore$       .
sizes       ^api/apitest$             ^TestLargePriceList
portal      ^api/apitest$             Portal|Browser|Pages|^TestOperator
api         ^api(/|$)                 .
packages    .                         .
'

# These parts run without the race detector. The exploration has no goroutines, and large files would exceed their time limit.
unraced_parts='^(exploration|sizes)$'

# The reports of chaos runs, and the logs of failed tests.
reports=${TMPDIR:-/tmp}/conclave-long-run

# A part runs its function prepare_PART, the tests of its rules, and its function step_PART. It need not have the functions.
mapfile -t long_parts < <(awk 'NF && !seen[$1]++ {print $1}' <<<"$rules")
long_parts+=(fuzz-media fuzz benchmarks chaos $(seq -f 'scenarios-%g' "$scenario_parts") simulation faults-1 faults-2)

step_media() {
	say "codec libraries without the race detector, which hides what their calls allocate"
	run -count=1 -run . ./media/codec/native
}

step_billing() {
	say "a day of 10,000 stays, which is too much for the race detector"
	run -count=1 -run '^TestDay$' ./billing/day -args -stays 10000
}

step_node() {
	say "several nodes with the race detector"
	CONCLAVE_RACE_NODES=1 run_with_raced_nodes -run 'TestOneRoomForAllSites|TestIngressIsKilled' ./e2e
}

step_packages() {
	say "planted faults"
	run_raced -tags faults ./internal/fault
}

step_release() {
	say "the program without any library"
	CGO_ENABLED=0 "${hastily[@]}" go build -tags static -ldflags=-w -o /dev/null ./cmd/conclave
	say "deployments"
	deploy/terraform/tests/run
}

# Debian has no kubelet. A program that is there already is kept: Debian's containerd would replace Docker's.
prepare_kubernetes() {
	local program needed=() tools=${CONCLAVE_TOOLS:-$HOME/.cache/conclave-tools}/kubernetes
	for program in containerd runc buildah catatonit debootstrap openssl; do
		command -v "$program" >/dev/null || needed+=("$program")
	done
	install_missing
	PATH=$tools/bin:$PATH
	if ! command -v kubelet >/dev/null && have micromamba; then
		micromamba create --yes --quiet --prefix "$tools" --channel conda-forge kubernetes-{server,node,client,helm} etcd coredns
	fi
}

step_kubernetes() { deploy/kubernetes/check; }

step_fuzz-media() { fuzz 'media/*_test.go'; }

step_fuzz() { fuzz '*_test.go' ':!media/'; }

step_benchmarks() {
	say "benchmarks still run"
	local dirs
	dirs=$(git grep -l '^func Benchmark' -- '*_test.go' | xargs dirname | sort -u | sed 's,^,./,')
	go test -vet=off -p 1 -run='^$' -bench=. -benchtime=1x $dirs | grep -vE '^(Benchmark|goos:|goarch:|pkg:|cpu:|PASS$)'
	say "the loads of BENCHMARKS.md still give their figures"
	scripts/benchmarks --smoke
}

step_simulation() {
	say "100 nodes in one process, which is too much for the race detector"
	run -count=1 -run . -timeout 30m ./server/simulation
}

step_exploration() {
	say "a call's ownership in all schedules of three faults"
	go test -vet=off -count=1 -timeout 20m -v -run '^TestAllShortSchedules$' ./callflow/call/ownership/explore -three-faults
}

step_chaos() {
	say "random users and random faults"
	"${hastily[@]}" go build -o "$work/conclave" ./cmd/conclave
	"$work/conclave" chaos random --minutes 5 ${SEED:+--seed "$SEED"} --report "$reports"
}

step_faults-1() { find_faults 1; }

step_faults-2() { find_faults 2; }

find_faults() { # HALF
	local faults
	say "the tests find each planted fault, half $1"
	mapfile -t faults < <(scripts/faults --list | sed -n "$1~2p")
	scripts/faults "${faults[@]}"
}

# Prints a line "RUN SKIP PACKAGE..." for each go test command of a part.
select_tests() { # PART
	go list ./... | PART=$1 RULES=$rules MODULE=$module awk '
		BEGIN { count = split(ENVIRON["RULES"], rules, "\n") }
		{
			dir = $0 == ENVIRON["MODULE"] ? "." : substr($0, length(ENVIRON["MODULE"]) + 2)
			skip = "^$"
			for (i = 1; i <= count; i++) {
				if (!split(rules[i], rule, " ") || dir !~ rule[2]) continue
				if (rule[1] == ENVIRON["PART"]) packages[rule[3] " " skip] = packages[rule[3] " " skip] " " $0
				if (rule[3] == ".") break
				skip = skip "|" rule[3]
			}
		}
		END { for (patterns in packages) print patterns packages[patterns] }'
}

# Long tests run only with -run (testenv.Long). A failure may not come again, so the nodes' logs are kept.
run_long() {
	local logs
	mkdir -p "$reports"
	logs=$(mktemp -d "$reports/tests.XXXXXX")
	# By default, a program with the race detector sleeps for a second before it exits.
	GORACE="atexit_sleep_ms=0 ${GORACE:-}" run -count=1 -timeout 20m -artifacts -outputdir "$logs" "$@"
	[ -e "$work/stage-failed" ] || rm -r "$logs"
}

run_raced() { for_race run_long "${race[@]}" "$@"; }

# End-to-end tests need the detector only in the nodes. In the test's own process it would starve the phones.
run_with_raced_nodes() {
	build_program
	for_race "${hastily[@]}" go list "${race[@]}" -export ./cmd/conclave >/dev/null
	CONCLAVE_TEST_RACE=1 run_long -p 1 "$@"
}

# A test that had to compile the program from scratch would miss its deadline.
compile_ahead() { # PACKAGE...
	CGO_ENABLED=0 "${hastily[@]}" go list -export ./cmd/conclave >/dev/null
	for_race "${hastily[@]}" go list "${race[@]}" -export -test ./cmd/conclave "$@" >/dev/null
}

run_tests_of() { # PART
	local selection words side_by_side
	selection=$(select_tests "$1")
	while read -ra words && [ ${#words[@]} -gt 0 ]; do
		side_by_side=()
		if [[ $1 =~ $unraced_parts ]]; then
			run_long -run "${words[0]}" -skip "${words[1]}" "${words[@]:2}" </dev/null
			continue
		fi
		# The lab's network and callers run in the test's process. With the detector they fall behind, which cuts the sites off.
		if [ "${words[*]:2}" = "$module/e2e/sites" ]; then
			build_program
			run_long -run "${words[0]}" -skip "${words[1]}" "${words[2]}" </dev/null
			continue
		fi
		if ! printf '%s\n' "${words[@]:2}" | grep -vE "^$module/e2e(/|\$)" >/dev/null; then
			run_with_raced_nodes -run "${words[0]}" -skip "${words[1]}" "${words[@]:2}" </dev/null
			continue
		fi
		if printf '%s\n' "${words[@]:2}" | grep -E "$callers|/(cli|server|testenv|chaos)(/|\$)" >/dev/null; then
			compile_ahead "${words[@]:2}"
			side_by_side=(-p 1) # phones and nodes keep real time
		fi
		run_raced "${side_by_side[@]}" -run "${words[0]}" -skip "${words[1]}" "${words[@]:2}" </dev/null
	done <<<"$selection"
}

# An input that fails is written to testdata. When the time is up while an input runs, go test may fail with
# "context deadline exceeded" and without an input: that is its own fault, and the target has run.
fuzz() { # PATHSPEC...
	local targets file target out
	say "fuzzing, ${FUZZTIME:-20s} each"
	targets=$(git grep -oE '^func Fuzz[A-Za-z0-9_]*' -- "$@" | sed 's/:func / /')
	while read -r file target; do
		echo "${file%/*} $target"
		out=$(go test -vet=off -run='^$' -fuzz="^$target\$" -fuzztime="${FUZZTIME:-20s}" "./${file%/*}" </dev/null 2>&1) && continue
		if grep -q 'context deadline exceeded' <<<"$out" && ! grep -qE 'Failing input|panic' <<<"$out"; then continue; fi
		tail -n 40 <<<"$out"
		fail_stage
	done <<<"$targets"
}

run_part() { # PART
	local start=$SECONDS
	if declare -F "prepare_$1" >/dev/null; then "prepare_$1"; fi
	run_tests_of "$1"
	if declare -F "step_$1" >/dev/null; then "step_$1"; fi
	if [[ $1 == scenarios-* ]]; then run_scenarios "${1#scenarios-}"; fi
	[ $((SECONDS - start)) -lt 1200 ] || echo "this part took over 20 minutes: split it in scripts/long-parts.sh"
}
