# shellcheck shell=bash
# Runs the stages of scripts/test, which sources this file, and reports them at the end.

gotestsum=gotest.tools/gotestsum@v1.13.0
work=$(mktemp -d)
trap finish EXIT
trap 'exit 130' INT TERM # otherwise an interrupted run would be reported as passed

say() { printf '\n== %s\n' "$*"; }

# Runs a command as a stage, which ends at its first error. The run goes on whatever the result, which it leaves in stage_result.
stage() { # NAME COMMAND...
	local start=$SECONDS result=passed status
	say "$1"
	rm -f "$work/stage-failed" "$work/stage-not-run"
	set +e # bash would ignore errors inside the subshell if it were followed by ||
	(
		set -e
		"${@:2}"
	)
	status=$?
	set -e
	[ ! -e "$work/stage-not-run" ] || result="NOT RUN: $(<"$work/stage-not-run")"
	[ "$status" -eq 0 ] && [ ! -e "$work/stage-failed" ] || result=FAILED
	note_time "$1" $((SECONDS - start)) "$result"
	stage_result=$result
}

note_time() { # NAME SECONDS RESULT
	printf '%-29s %3d min %02d s  %s\n' "$1" $(($2 / 60)) $(($2 % 60)) "$3" >>"$work/stages"
}

# Fails the stage, and lets it go on.
fail_stage() { touch "$work/stage-failed"; }

not_run() { echo "$*" | tee "$work/stage-not-run"; }

# Succeeds if a program is there. Otherwise the stage is not run, or fails in CI.
have() { # PROGRAM
	command -v "$1" >/dev/null && return
	not_run "$1 is missing"
	[ -z "${CI:-}" ] || fail_stage
	return 1
}

# Runs go test, and prints the failures. GOEXPERIMENT is for the tests alone, so that gotestsum is built only once.
run() {
	local tests_env="env GOEXPERIMENT=${GOEXPERIMENT:-}" results
	results=$(mktemp "$work/XXXXXX.json")
	GOEXPERIMENT='' go run -exec "$tests_env" "$gotestsum" --format standard-quiet --hide-summary skipped --jsonfile "$results" \
		-- -vet=off "$@" || fail_stage
}

# However the run ends, lists the slowest, the skipped and the failed tests, and the stages.
finish() {
	local code=$?
	set +e
	if compgen -G "$work/*.json" >/dev/null; then
		cat "$work"/*.json | go run ./testenv/summary
	fi
	if [ -e "$work/stages" ]; then
		if [ "$code" -eq 0 ] && grep -q ' s  FAILED$' "$work/stages"; then code=1; fi
		note_time "in all" "$SECONDS" "$([ "$code" -eq 0 ] && echo passed || echo FAILED)"
		say "stages"
		cat "$work/stages"
	fi
	rm -rf "$work"
	exit "$code"
}
