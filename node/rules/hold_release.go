// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"time"

	"ferrite/node"
)

// onRelease takes the open operation from the conductor that holds it, even a live one or this one (S13). It first commits the claim,
// after which no permit of the operation can be issued or renewed. The claim's effect waits until existing permits have expired, and
// released closes the operation. The claim is a self-contained intent: a conductor that finds it after a crash resumes it without a
// new request. A quarantine is lifted. The guard of a BMC task takes a release of its own, when nothing else holds the node (S17).
func (s *step) onRelease(m node.Release) (node.Decision, error) {
	n, i := s.n, s.n.Intent
	releasedHere := i != nil && i.Released != nil && s.mine(i.Owner)
	switch {
	case m.Guard && (i != nil || n.Quarantined != ""):
		return node.Decision{}, node.Refuse("Release", n, node.Conflict, "node %s has an operation under way or is quarantined: wait, or release that first", n.UUID)
	case m.Guard && n.Guarded() == "":
		return node.Decision{}, node.Refuse("Release", n, node.Conflict, "node %s has no unfinished firmware work that keeps its power on, so there is nothing to release", n.UUID)
	case m.Guard:
		s.releaseGuard()
		return s.commit()
	case i == nil && n.Quarantined == "":
		return node.Decision{}, node.Refuse("Release", n, node.Conflict, "node %s has no operation under way and is not quarantined: nothing to release", n.UUID)
	case releasedHere && n.Quarantined == "":
		return node.Decision{}, node.Refuse("Release", n, node.Conflict, "node %s is being released for %s already, since %s: it ends by itself", n.UUID, by(i.By), i.Since.UTC().Format(time.RFC3339))
	case m.Op != "" && !isOperation(i, m.Op):
		return node.Decision{}, node.Refuse("Release", n, node.Conflict, "operation %s of node %s has ended by itself: nothing was released, read the node", m.Op, n.UUID)
	}
	s.takeByForce()
	s.d.Wait = i != nil
	return s.commit()
}

// takeByForce lifts a quarantine, and begins the release of the open operation, if there is one.
func (s *step) takeByForce() {
	n, i, from := s.n, s.n.Intent, s.n.Owner
	n.Owner = node.Owner{Name: s.env.Self.Name, Incarnation: s.env.Self.Incarnation, Epoch: n.Owner.Epoch + 1}
	if was := n.Quarantined; was != "" {
		n.Quarantined = ""
		s.history("conductor", fmt.Sprintf("quarantine was lifted by force by %s; its cause was: %s", by(s.env.Meta.By), was), false)
	}
	if i == nil {
		return
	}
	if i.Released == nil { // a release that another conductor began ends the same operation
		i.Released = &node.Released{ID: i.ID, Verb: i.Verb, Phase: i.Phase, Class: i.Class, Owner: i.Owner, Since: i.Since, By: i.By, Request: i.Request}
		i.Released.Requester = i.Requester
	}
	s.history("conductor", fmt.Sprintf("operation %q (phase %q) is taken from conductor %s by force by %s; it ends when no command of it can be on its way",
		i.Released.Verb, i.Released.Phase, from.Name, by(s.env.Meta.By)), false)
	s.endRestoreNotice("it was released by force")
	c := *i // keep the operation's details, which its end reports
	c.Verb, c.Phase, c.Renewed = node.VerbRelease, "", 0
	s.begin(c)
}

// isOperation reports whether an open operation has an id, or is the release of one that has. The operation may be nil.
func isOperation(i *node.Intent, id string) bool {
	if i == nil {
		return false
	}
	releasesIt := i.Released != nil && i.Released.ID == id
	return i.ID == id || releasesIt
}

// holdOff waits until every conductor's permit from before the claim has ended (S11).
func holdOff(s *step, i *node.Intent) node.Effect {
	valid := s.env.Policy.Valid
	return node.Effect{Kind: node.HoldOff, Phase: i.Phase, Class: node.Repeat, Hold: valid + valid/10}
}

// released ends the operation with an error, once no command of it can be sent any more.
func (s *step) released(node.Done) (node.Decision, error) {
	n, was := s.n, s.n.Intent.Released
	s.env.Meta = node.Meta{By: n.Intent.By, RequestID: was.Request, Requester: was.Requester} // the end is reported under the request id of the start
	i := *n.Intent
	i.ID, i.Verb, i.Phase, i.Class = was.ID, was.Verb, was.Phase, was.Class
	i.Since, i.By, i.Request, i.Released = was.Since, was.By, was.Request, nil
	i.Requester = was.Requester
	n.Intent = &i
	text := fmt.Sprintf("operation %q (phase %q) was released by force by %s", i.Verb, i.Phase, by(s.env.Meta.By))
	if i.Class == node.Once {
		text += "; its outcome is unknown and it is not sent again" // S12
	} else if i.IsPowerAction() {
		text += "; its outcome is unknown"
	}
	return s.endedBy("conductor", text)
}

// endedBy ends the open operation with an error of our own, of that type in the history; what it sent, if anything, is unknown.
func (s *step) endedBy(kind, text string) (node.Decision, error) {
	n, i := s.n, s.n.Intent
	if i.IsPowerAction() {
		s.powerChanged(node.Done{}) // it may have been sent
		s.unsettled(node.Done{Unknown: true})
		s.powerFailed(i.Target, text)
		s.d.History[len(s.d.History)-1].EventType = kind
		return s.commit()
	}
	if want := i.Switches(); want != "" {
		s.switched(want, node.Done{}, text)
	}
	if n.ProvisionState.Row().Stuck && i.MovesState() {
		return s.failFlow("", "%s", text)
	}
	n.Intent = nil
	s.fail(kind, "%s", text)
	return s.commit()
}

// Quarantine takes a node whose rules failed out of service (S13): cause is the panic, as one line. Step then refuses everything but
// DeleteNode, Release and KeepOff, so that one broken record neither loops nor affects others. An operation that was open stays open until
// Release ends it.
func Quarantine(env node.Env, n *node.Node, cause string) (node.Decision, error) {
	s := &step{env: env, old: n, n: n.Clone()}
	s.n.Quarantined = cause
	s.fail("conductor", "The rules of Ferrite failed on this node, which is a defect: %s. It is quarantined: release it by force, or delete it and enroll it again.", cause)
	return s.commit()
}

// passesQuarantine reports the messages that lead out of quarantine (S13).
func passesQuarantine(m node.Msg) bool {
	switch m.(type) {
	case node.DeleteNode, node.Release, node.KeepOff:
		return true
	default:
		return false
	}
}
