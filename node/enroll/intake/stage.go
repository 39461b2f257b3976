// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package intake

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// Records are what is stored of a machine.
type Records struct {
	Node       *node.Node              // nil = it has none
	Parts      map[Collection][]string // the addresses of its ports, and the UUIDs of the others
	VIFs       []string
	Allocation *inventory.Allocation // the copy of Ironic's; nil = there is none
}

// Stage is the work that can be done without a wait.
type Stage struct {
	Protection []Write // they mark a node that exists, and are made even if the others are refused
	Writes     []Write
	Failure    error // ends the work after the writes; nil = there is none
	Outcome    wire.Arrived
}

// FoundRunning is the warning about a machine for which node.FoundRunning holds.
const FoundRunning = "The machine was running when it was verified, and is not marked as in use. " +
	"If its disks must stay, adopt it, or enroll it again with in_use."

// planner builds a stage.
type planner struct {
	Stage
	a       wire.Arrival
	records Records
	n       *node.Node // with the mark that the stage gives it
}

func newPlanner(a wire.Arrival, r Records) *planner {
	n := &node.Node{UUID: a.UUID, ProvisionState: node.Enroll}
	if r.Node != nil {
		n = r.Node.Clone()
	}

	p := &planner{a: a, records: r, n: n}
	p.Outcome = wire.Arrived{State: n.ProvisionState, Created: r.Node == nil, Serial: n.Summary().Serial, Held: n.Suspect}
	return p
}

func (p *planner) write(w Write) { p.Writes = append(p.Writes, w) }

func (p *planner) patch(changes Patch) {
	if len(changes) > 0 {
		p.write(changes)
	}
}

func (p *planner) warn(text string) { p.Outcome.Warnings = append(p.Outcome.Warnings, text) }

func (p *planner) fail(kind node.Kind, format string, args ...any) {
	p.Failure = &node.Error{Op: "enroll", Kind: kind, Text: fmt.Sprintf(format, args...)}
}

func (p *planner) create(fields map[string]any, maintenance string) {
	p.write(Create{Fields: node.With(fields, "uuid", p.a.UUID), Traits: p.a.Traits, Maintenance: maintenance})
	p.n.Retired = fields["retired"] == true
	p.n.RetiredReason = node.Text(fields["retired_reason"])
}

// start ends the stage with a provision request.
func (p *planner) start(w Provision, goal node.State) {
	p.write(w)
	p.Outcome.Awaits = goal
}

// addMissing adds those parts that the node lacks. key is the field by which Records has them.
func (p *planner) addMissing(to Collection, key string, bodies []map[string]any) {
	for _, body := range bodies {
		if !slices.Contains(p.records.Parts[to], strings.ToLower(node.Text(body[key]))) {
			p.write(Add{To: to, Body: node.With(body, "node_uuid", p.a.UUID)})
		}
	}
}

func (p *planner) result() Stage {
	if p.n.FoundRunning() && p.Outcome.Awaits == "" {
		p.warn(FoundRunning)
	}
	return p.Stage
}

// Idle reports whether a node in a state has no instance, and no work under way that disturbs its machine.
func Idle(state node.State) bool {
	return slices.Contains([]node.State{
		node.Enroll, node.Verifying, node.Manageable, node.Available, node.InspectFailed, node.CleanFailed, node.AdoptFailed,
	}, state)
}

// Busy reports whether the machine of a node in a state may run somebody's system, or is being worked on.
func Busy(state node.State) bool { return state == node.AdoptFailed || !Idle(state) }

// Mark returns the writes that mark an idle node as in use. reason begins with node.InUsePrefix, and maintenance may be "".
func Mark(n *node.Node, reason, maintenance string) (writes []Write) {
	if n.ProvisionState == node.Available { // it cannot be retired there
		writes = append(writes, Provision{Verb: node.TargetManage})
	}
	writes = append(writes, retire(joinReasons(reason, n.RetiredReason)))
	if maintenance != "" && !n.Maintenance {
		writes = append(writes, SetMaintenance{Reason: maintenance})
	}
	return writes
}

func (p *planner) mark(reason, maintenance string) {
	p.Protection = Mark(p.n, reason, maintenance)
	p.n.Retired = true
	p.n.RetiredReason = joinReasons(reason, p.n.RetiredReason)
}

const betweenReasons = "; "

func joinReasons(mark, earlier string) string {
	if strings.HasSuffix(mark, earlier) {
		return mark
	}
	return mark + betweenReasons + earlier
}

func retire(reason any) Patch {
	return set("/", map[string]any{"retired": true, "retired_reason": reason})
}
