package fanout

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A node of these tests is the number of seconds that it takes to answer.
const (
	timeout = 10
	dead    = 1000
	cleanup = 1 // the seconds that a query takes to end after its context
)

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }

func query(ctx context.Context, node int) (int, bool) {
	select {
	case <-time.After(seconds(node)):
		return node, true
	case <-ctx.Done():
		time.Sleep(seconds(cleanup))
		return node, false
	}
}

func echo(node int) int {
	time.Sleep(seconds(node))
	return node
}

func responds(ctx context.Context, node int) bool {
	_, ok := query(ctx, node)
	return ok
}

// expect checks the answers of do, and how many seconds it takes in fake time.
func expect(t *testing.T, want []int, takes int, do func(context.Context) []int) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), seconds(timeout))
		defer cancel()
		began := time.Now()
		got := do(ctx)
		if took := time.Since(began); !slices.Equal(got, want) || took != seconds(takes) {
			t.Errorf("got %v after %v, want %v after %v", got, took, want, seconds(takes))
		}
	})
}

func TestAllKeepsTheOrderOfTheNodes(t *testing.T) {
	expect(t, []int{3, 1, 2}, 3, func(context.Context) []int { return All([]int{3, 1, 2}, echo) })
	expect(t, nil, 0, func(context.Context) []int { return All(nil, echo) })
}

func TestALimitDelaysFurtherNodes(t *testing.T) {
	nodes := []int{3, 2, 2}
	expect(t, nodes, 4, func(context.Context) []int { return AllLimited(2, nodes, echo) })
	expect(t, nodes, 7, func(context.Context) (sent []int) {
		EachLimited(1, nodes, func(node int) { sent = append(sent, echo(node)) })
		return sent
	})
}

func TestEachWaitsForAllNodes(t *testing.T) {
	expect(t, []int{6}, 3, func(context.Context) []int {
		var sum atomic.Int64
		Each([]int{3, 1, 2}, func(node int) { sum.Add(int64(echo(node))) })
		return []int{int(sum.Load())}
	})
}

func TestStartRunsBesideItsCaller(t *testing.T) {
	expect(t, []int{2}, 3, func(context.Context) []int {
		wait := Start([]int{3, 1}, func(node int) { echo(node) })
		defer wait()
		return []int{echo(2)}
	})
}

func TestFirst(t *testing.T) {
	for name, c := range map[string]struct {
		nodes       []int
		want, takes int
	}{
		"behind a dead node and a refusal": {[]int{dead, 1, 4, 2}, 2, 2 + cleanup},
		"all refuse":                       {[]int{3, 1}, 0, 3},
		"all dead":                         {[]int{dead, dead}, 0, timeout + cleanup},
		"no nodes":                         {},
	} {
		t.Run(name, func(t *testing.T) {
			expect(t, []int{c.want}, c.takes, func(ctx context.Context) []int {
				even, found := First(ctx, c.nodes, func(ctx context.Context, node int) (int, bool) {
					return node, responds(ctx, node) && node%2 == 0
				})
				if want := c.want != 0; found != want {
					t.Errorf("found is %t, want %t", found, want)
				}
				return []int{even}
			})
		})
	}
}

func TestByArrivalYieldsFailuresToo(t *testing.T) {
	expect(t, []int{1, 3, dead}, timeout+cleanup, func(ctx context.Context) (got []int) {
		for node := range ByArrival(ctx, []int{dead, 3, 1}, query) {
			got = append(got, node)
		}
		return got
	})
}

func TestAPanicInTheLoopEndsTheQueries(t *testing.T) {
	expect(t, nil, 1+cleanup, func(ctx context.Context) []int {
		defer func() { _ = recover() }()
		for range ByArrival(ctx, []int{dead, 1}, query) {
			panic("in the loop")
		}
		return nil
	})
}

func TestInOrderPrefersEarlierNodes(t *testing.T) {
	search := func(nodes ...int) func(context.Context) []int {
		return func(ctx context.Context) []int {
			for node, ok := range InOrder(ctx, nodes, responds) {
				if ok {
					return []int{node}
				}
			}
			return nil
		}
	}
	expect(t, []int{3}, 3+cleanup, search(3, 1, dead))
	expect(t, []int{2}, timeout+cleanup, search(dead, dead, 2, 1))
	expect(t, nil, 0, search())
}
