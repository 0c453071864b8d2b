# shellcheck shell=bash
# The parts scenarios-N of scripts/test --long, which sources this file. Together they run all built-in chaos scenarios.

scenario_parts=6
# The exit status of a run whose timing was violated only while the machine was saturated.
inconclusive=3

# Succeeds for a scenario with a load, many rooms or many users. It needs a core or more, and would starve beside another one.
is_heavy() { grep -qE '^(load|office):|^ +(times|random):' "chaos/scenarios/$1.yaml"; }

# Prints the seconds that each scenario adds to a part, and its name. A lab takes some 25 s, and about three light ones run at a time.
scenario_times() {
	local name seconds
	"$work/conclave-faults" chaos list | awk 'NR > 1 { n = split($2, t, "m"); print $1, (n > 1 ? t[1] * 60 + t[2] : t[1]) + 25 }' |
		while read -r name seconds; do
			is_heavy "$name" || seconds=$((seconds / 3))
			echo "$seconds $name"
		done
}

# Prints a part's scenarios. The longest go first, each to the part that is shortest so far.
scenarios_of() { # N
	scenario_times | sort -k1,1nr -k2 | awk -v parts="$scenario_parts" -v wanted="$1" '{
		part = 1
		for (i = 2; i <= parts; i++) if (seconds[i] < seconds[part]) part = i
		seconds[part] += $1
		if (part == wanted) print $2
	}'
}

# Prints the CPU time that a lab could have had since the boot, and all CPU time. Processes with a nice value give way to a lab.
cpu_ticks() { awk '$1 == "cpu" { print $3 + $5 + $6, $2 + $3 + $4 + $5 + $6 + $7 + $8 + $9 }' /proc/stat; }

# Succeeds if half of the CPU time is unused during the next seconds.
cpu_is_spare() {
	local before after
	read -ra before <<<"$(cpu_ticks)"
	sleep 5
	read -ra after <<<"$(cpu_ticks)"
	[ $((2 * (after[0] - before[0]))) -ge $((after[1] - before[1])) ]
}

# Prints the name or the file that runs a scenario on this machine. The 60 calls a second of database-far saturate a small one, whose
# callers then hang up before they have a seat. Even 15 a second are more than one account's row can take in turn at 80 ms.
fitted_scenario() { # NAME
	local rate=$(($(nproc) * 5 / 2))
	if [ "$1" != database-far ] || [ "$rate" -ge 20 ]; then
		echo "$1"
		return
	fi
	[ "$rate" -ge 5 ] || rate=5
	echo "$1 runs with $rate of its 20 calls a second at each site, because this machine has $(nproc) CPUs" >&2
	sed "s/rate: 20,/rate: $rate,/; s/take 20 /take $rate /" "chaos/scenarios/$1.yaml" >"$work/$1.yaml"
	echo "$work/$1.yaml"
}

run_scenario() { # NAME
	local status=0 start=$SECONDS result
	"$work/conclave-faults" chaos run "$(fitted_scenario "$1")" --report "$reports" >"$work/$1.log" 2>&1 </dev/null || status=$?
	echo "$status" >"$work/$1.status"
	case $status in
	0) result=passed ;;
	"$inconclusive") result=inconclusive ;;
	*) result=FAILED ;;
	esac
	printf '%-36s %4d s  %s\n' "$1" $((SECONDS - start)) "$result"
}

# A light scenario waits most of its time, so the next one begins as soon as there is CPU time for it. An inconclusive one runs again alone.
run_scenarios() { # N
	local names name
	say "built-in chaos scenarios, part $1 of $scenario_parts"
	"${hastily[@]}" go build -tags faults -o "$work/conclave-faults" ./cmd/conclave # wrong clocks need the tag
	names=$(scenarios_of "$1")
	for name in $names; do
		if is_heavy "$name"; then run_scenario "$name"; fi
	done
	for name in $names; do
		if is_heavy "$name"; then continue; fi
		while [ -n "$(jobs -rp)" ] && ! cpu_is_spare; do :; done
		run_scenario "$name" &
		sleep 18 # its lab starts, and its callers join
	done
	wait
	for name in $names; do
		[ "$(<"$work/$name.status")" -ne "$inconclusive" ] || is_heavy "$name" || run_scenario "$name"
		[ "$(<"$work/$name.status")" -eq 0 ] || { cat "$work/$name.log"; fail_stage; }
	done
}
