package lab

// StepsOfCall is a subquery with the step, outcome, detail and time of each step in the trace of a call c. Steps are rows, or lines of
// the call's column trace. It reads that column by way of JSON, because the databases of older releases lack it.
const StepsOfCall = `(SELECT step, outcome, detail, at FROM call_step WHERE call_id = c.id UNION
	SELECT split_part(line, E'\t', 3), split_part(line, E'\t', 4), split_part(line, E'\t', 5), CAST(split_part(line, E'\t', 2) AS BIGINT)
	FROM unnest(string_to_array(to_jsonb(c.*) ->> 'trace', E'\n')) AS packed (line) WHERE line <> '')`

// Steps is a FROM clause with all calls c and their steps s.
const Steps = "call c, LATERAL " + StepsOfCall + " s"
