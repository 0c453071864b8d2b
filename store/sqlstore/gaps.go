package sqlstore

import (
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/losses"
)

// markGap looks for a losses.Gap on behalf of a journal that may have no records to compare the database with: a new one, which has no
// origin, or one that was out of use at the last watermark. Its own next watermark would hide the gap. There is one if
//
//   - a generation has begun since the last watermark of any journal, so the server was replaced; or
//   - the watermarks break off while a node was running, and the server is not known to have run since. That finds a disk snapshot, and
//     a restore of a database without generations.
//
// It marks the watermarks that were in use last. If one of them advances, its journal has survived and reports any loss itself. The gap
// is then closed, and its marks are cleared before they can be mixed with those of the next.
func (c Watermarks) markGap(p *pipeline, j store.JournalID, origin string, now time.Time) {
	const last = "(SELECT MAX(at) FROM journal_checkpoint WHERE reached > 0)"
	p.exec(`UPDATE journal_checkpoint SET gap_until = 0
		WHERE gap_until IN (SELECT gap_until FROM journal_checkpoint WHERE gap_until <> 0 AND at >= gap_until)`)
	p.exec(`UPDATE journal_checkpoint SET gap_until = $1 WHERE gap_until = 0 AND reached > 0 AND at > `+last+` - $2
		AND ($3 = '' OR (SELECT MAX(at) FROM journal_checkpoint WHERE journal = $4 AND reached > 0) <= `+last+` - $2)
		AND ((SELECT generation FROM database_identity) > `+last+`
			OR `+last+` + $2 < $1 AND (server_run = '' OR server_run <> `+c.serverRun()+`)
			AND EXISTS (SELECT 1 FROM node_run WHERE stopped_at = 0 AND started_at <= `+last+` AND heartbeat_at > `+last+` - $2))`,
		micros(now), store.WatermarkSlack.Microseconds(), origin, j.ID)
}

const openGaps = "SELECT MAX(at), gap_until FROM journal_checkpoint WHERE gap_until <> 0 GROUP BY gap_until HAVING MAX(at) < gap_until"

func readGaps(p *pipeline, into *[]losses.Gap) {
	p.query(collect(into, func(r scanner) (g losses.Gap, err error) {
		err = r.Scan(instant{&g.From}, instant{&g.To})
		return g, err
	}), openGaps+" ORDER BY gap_until")
}
