// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"ferrite/internal/errcode"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/internal/belief"
)

// onCreateNode fills a new node in and stores it in enroll (available below 1.11, as the API asks for).
func (s *step) onCreateNode(m node.CreateNode) (node.Decision, error) {
	if s.old != nil {
		return s.exists(m)
	}
	op, n := m.MsgName(), m.Node.Clone()
	s.n = n
	n.ConductorGroup = strings.ToLower(n.ConductorGroup)
	n.CreatedAt, n.UpdatedAt, n.ProvisionUpdatedAt = time.Time{}, time.Time{}, time.Time{} // before a refusal shows it
	if err := s.hardware(op, n, nil); err != nil {
		if kindOf(err) == node.NoHost { // found before the start event (spec notifications.md section 2)
			return node.Decision{}, err
		}
		return s.refused("create", err)
	}
	if err := s.refuseOverlap(op); err != nil {
		return s.refused("create", err)
	}
	n.ProvisionState = cmp.Or(n.ProvisionState, node.Enroll)
	belief.Clear(n)
	if n.ProvisionState != node.Enroll { // it skips verifying
		belief.Readdressed(n, s.env.Facts.Drivers.MachineOf(n) != "")
	}
	n.ResourceClass = cmp.Or(n.ResourceClass, s.env.Policy.ResourceClass)
	n.PowerState, n.TargetPowerState, n.TargetProvisionState, n.LastError = "", "", "", ""
	n.Intent, n.Owner, n.Refused, n.Outer, n.Rev, n.Created = nil, node.Owner{}, nil, 0, 0, 0
	s.notice(node.Notice{Action: "create", Status: node.Start, API: true, Node: s.snap()})
	n.CreatedAt = s.env.Now
	s.holdByFlag()
	s.notice(node.Notice{Action: "create", Status: node.End, API: true})
	s.announceSource()
	s.d.Create, s.d.Reply = true, n
	return s.commit()
}

// exists refuses a node whose UUID is taken. The notices show the node that was wanted, not the one that is there.
func (s *step) exists(m node.CreateNode) (node.Decision, error) {
	err := node.Refuse(m.MsgName(), s.old, node.Exists, "A node with UUID %s already exists.", s.old.UUID)
	wanted, refusal := Step(s.env, nil, m)
	if refusal != nil {
		return node.Decision{Notices: wanted.Notices}, refusal
	}
	return node.Decision{Notices: node.Unstored(wanted.Notices)}, err
}

// hardware checks driver and interfaces and fills in defaults; changed names the interfaces that were given (nil = all
// non-empty ones).
func (s *step) hardware(op string, n *node.Node, changed []string) error {
	p := &s.env.Policy
	if err := p.Refuses(op, n); err != nil {
		return err
	}
	h, ok := p.Types.Find(n.Driver)
	if !ok || len(p.Groups) > 0 && !slices.Contains(p.Groups, n.ConductorGroup) {
		return node.NoConductor(op, n)
	}
	in := make(map[string]string, len(node.InterfaceKinds))
	for _, kind := range node.InterfaceKinds {
		name := n.Interfaces[kind]
		if name == "" {
			in[kind] = p.Default(h, kind)
			n.ProvisionalDeploy = n.ProvisionalDeploy && kind != "deploy"
			continue
		}
		in[kind] = name
		if changed != nil && !slices.Contains(changed, kind) && !slices.Contains(changed, "driver") {
			continue
		}
		if !slices.Contains(p.Enabled[kind], name) {
			return node.Refuse(op, n, node.Invalid, "%s", p.NotFoundText(kind, name))
		}
		if supported := h.Supported(kind, p.Enabled); !slices.Contains(supported, name) {
			return node.Refuse(op, n, node.Invalid, "The %s interface %q is not compatible with driver %q; supported are %s. Only those in enabled_%s_interfaces are offered.",
				kind, name, n.Driver, cmp.Or(prose.And(supported), "none"), kind)
		}
	}
	n.Interfaces = in
	return nil
}

// onDeleteNode removes a node (spec fsm.json delete.states, protected, instance_uuid.delete).
func (s *step) onDeleteNode() (node.Decision, error) {
	op, n := "DeleteNode", s.n
	if n.InstanceUUID != "" && !n.Maintenance {
		return s.refused("delete", node.Refuse(op, n, node.Conflict, "Node %s is associated with instance %s: wanted none. Remove instance_uuid or set maintenance first.", n.UUID, n.InstanceUUID))
	}
	allowed := n.ProvisionState == node.Enroll || n.ProvisionState == node.Manageable || n.ProvisionState == node.AdoptFailed ||
		n.ProvisionState == node.Available && s.env.Policy.DeleteAvailable || n.Maintenance
	if !allowed {
		return s.refused("delete", node.Refuse(op, n, node.Conflict, "Can not delete node %q while it is in provision state %q. Valid provision states to perform deletion are: enroll, manageable, available, adopt failed, or set maintenance mode first.", n.UUID, n.ProvisionState).
			WithCode(errcode.WrongState))
	}
	if err := s.locked(op); err != nil {
		return s.refused("delete", err)
	}
	if left := s.env.Facts.InNeutron; left != "" && !n.Maintenance {
		return s.refused("delete", node.Refuse(op, n, node.Conflict, "Cannot delete node %s: %s, or set maintenance first.", n.UUID, left))
	}
	if why := n.SwitchBusy(); why != "" && s.env.Facts.Wiring.Waited < n.CleanUp().Wait { // a paused flow keeps the record of an old write
		return s.refused("delete", node.Refuse(op, n, node.Conflict, "%s", why))
	}
	if n.Fenced != 0 && !s.env.Quiet { // deleting would drop the fence, so the next node enrolled at this BMC would not wait (S11)
		return s.refused("delete", node.Refuse(op, n, node.Conflict, "Node %s was taken over in the middle of an operation: a command of its former conductor may reach the BMC for up to %s more. Try again then.", n.UUID, s.env.Policy.Valid+s.env.Policy.Valid/10))
	}
	if s.env.Facts.Wiring.OwnPorts || n.CleanUp().Ports {
		return s.refused("delete", s.portsRemain(op))
	}
	s.notice(node.Notice{Action: "delete", Status: node.Start, API: true, Node: s.old})
	if n.ConsoleEnabled {
		s.notice(node.Notice{Action: "console_set", Status: node.Start, Node: s.old})
		n.ConsoleEnabled, n.ConsoleWanted = false, false
		s.notice(node.Notice{Action: "console_set", Status: node.End, Node: s.snap()})
	}
	s.notice(node.Notice{Action: "delete", Status: node.End, API: true, Node: s.snap()})
	s.own()
	s.closeErasure() // a paused flow ends with its node
	s.d.Delete, s.d.Node = true, n
	s.d.LeftInNeutron = s.env.Facts.InNeutron != ""
	return s.d, nil
}

// refused returns a refusal together with the start and error notices that Ironic sends for it (N1).
func (s *step) refused(action string, err error) (node.Decision, error) {
	return node.Decision{Notices: node.RefusedNotices(s.env.Now, action, s.n)}, err
}
