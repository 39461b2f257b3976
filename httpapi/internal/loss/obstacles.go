// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"slices"
	"strings"
	"time"

	"ferrite/httpapi/internal/obstacle"
)

// maxGivenReasons bounds the groups that quote the reasons which people and failures have given. Every node may have another one.
const maxGivenReasons = 20

// wording takes from an obstacle what only its node has.
type wording func(obstacle.Obstacle) obstacle.Obstacle

// obstructedGroup finds or makes the group of a loss with obstacles. Names and times never tell such groups apart.
func (f *Folder) obstructedGroup(name string, own Loss) *Group {
	l := own
	if name != "" && !l.refusedByObstacle() { // the advice of a refusal may name the node in a command
		l.Refusal = strings.ReplaceAll(l.Refusal, " "+name+" ", " "+obstacle.AnyNode+" ")
	}
	shared, times := l.reworded(obstacle.Obstacle.Nameless)
	if f.obstructed >= maxGivenReasons && f.groups[encoded(shared)] == nil {
		shared, times = l.reworded(obstacle.Obstacle.General)
	}
	g := f.group(shared)
	if len(g.Obstacles) == 0 { // the plan is full
		return g
	}
	if len(g.names) == 0 {
		f.obstructed++
		g.first = own
	}
	for k, since := range times {
		g.Obstacles[k].Since = obstacle.Earlier(g.Obstacles[k].Since, since)
	}
	return g
}

// refusedByObstacle reports whether the refusal is the reason of an obstacle.
func (l Loss) refusedByObstacle() bool {
	return slices.ContainsFunc(l.Obstacles, func(o obstacle.Obstacle) bool { return o.Reason == l.Refusal })
}

// reworded returns the loss in words that nodes can share, and apart from it the time of each obstacle.
func (l Loss) reworded(reword wording) (_ Loss, times []time.Time) {
	own := l.Obstacles
	refusal := l.Refusal
	l.Obstacles = nil
	for _, o := range own {
		shared := reword(o)
		if o.Reason == refusal {
			l.Refusal = shared.Reason
		}
		shared.Since = o.Since
		l.Obstacles = obstacle.Add(l.Obstacles, shared)
	}
	for k := range l.Obstacles {
		times = append(times, l.Obstacles[k].Since)
		l.Obstacles[k].Since = time.Time{}
	}
	return l, times
}

// useOwnWords gives a group of one node the obstacles with their names again, if they fit. It returns the room that is left.
func (g *Group) useOwnWords(room int) int {
	if len(g.names) > 1 || len(g.first.Obstacles) == 0 {
		return room
	}
	size := len(encoded(g.first.Obstacles))
	if size > room {
		return room
	}
	g.Obstacles = g.first.Obstacles
	g.Refusal = clip(g.first.Refusal, textBytes)
	if !g.first.refusedByObstacle() {
		g.Refusal = strings.Replace(g.Refusal, obstacle.AnyNode, g.Nodes, 1)
	}
	return room - size
}
