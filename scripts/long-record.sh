# shellcheck shell=bash
# The record of the parts of scripts/test --long, which sources this file. A run that was interrupted resumes from it.

# Each line has a part, its commit, its seconds, its end and its result. All work trees of a clone share the file.
record=$(git rev-parse --git-common-dir 2>/dev/null || echo "$work")/long-run.tsv

# Prints the commit, with a + if the files differ from it.
tested_commit() {
	local commit
	commit=$(git rev-parse --short=12 HEAD 2>/dev/null) || commit=none+
	[ -z "$(git status --porcelain 2>/dev/null)" ] || commit+=+
	echo "$commit"
}

# Succeeds if the last run of a part on these very files has passed.
has_passed() { # PART
	local commit
	commit=$(tested_commit)
	[[ $commit != *+ && -e $record ]] &&
		awk -F '\t' -v part="$1" -v commit="$commit" '$1 == part && $2 == commit { last = $5 } END { exit last != "passed" }' "$record"
}

run_recorded() { # PART
	local commit start=$SECONDS
	commit=$(tested_commit)
	stage "part $1" run_part "$1"
	[ "$(tested_commit)" = "$commit" ] || commit=${commit%+}+
	printf '%s\t%s\t%d\t%s\t%s\n' "$1" "$commit" $((SECONDS - start)) "$(date -u +%FT%RZ)" "$stage_result" >>"$record"
}

# Prints the last run of each part.
show_record() { # PART...
	touch "$record"
	awk -F '\t' -v parts="$*" '
		{ last[$1] = sprintf("%-14s %-18s %3d min %02d s  %s", $2, $4, $3 / 60, $3 % 60, $5) }
		END {
			printf "%-12s %-14s %-18s %-12s  %s\n", "PART", "COMMIT", "ENDED", "TIME", "RESULT"
			count = split(parts, part, " ")
			for (i = 1; i <= count; i++) printf "%-12s %s\n", part[i], part[i] in last ? last[part[i]] : "-"
		}' "$record"
}
