// Package evacuation moves conferences off a node that should no longer host them: all of them while it drains or stops,
// and those whose room has another home site because a site drain has begun or ended.
//
// Package sites assigns the new focus. The callers follow by a planned move, without a break in their audio.
package evacuation
