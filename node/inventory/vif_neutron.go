// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"fmt"
	"slices"
	"time"

	"ferrite/internal/text/prose"
	"ferrite/node"
)

// Requests about VIFs of a node whose network driver passes them on to Neutron.
type (
	// AttachNeutronVIF attaches a Neutron port that the caller may use. Only a refusal of kind node.Exists says that it is attached already.
	AttachNeutronVIF struct{ AttachVIF }
	// DetachNeutronVIF detaches a Neutron port.
	DetachNeutronVIF struct{ DetachVIF }
)

// attachWait is how long an attach waits for a busy node. Nova takes a 409 for success, and repeats the request only once after a 503.
const attachWait = 45 * time.Second

// MsgName names the message.
func (AttachNeutronVIF) MsgName() string { return "AttachNeutronVIF" }

// MsgName names the message.
func (DetachNeutronVIF) MsgName() string { return "DetachNeutronVIF" }

// Handling says how the request is handled.
func (m AttachNeutronVIF) Handling() node.Handling {
	return node.Handling{Told: node.HandlingOf(m.AttachVIF).Told, Waits: attachWait}
}

// Handling says how the request is handled.
func (m DetachNeutronVIF) Handling() node.Handling { return node.HandlingOf(m.DetachVIF) }

// Change returns the update of the port or port group for the VIF. It changes nothing if the VIF is attached already: the earlier
// request may have been cut short, so Neutron must be checked before the caller hears that.
func (m AttachNeutronVIF) Change(at Around) (Change, error) {
	if p, attached := holder(at, m.VIF); attached {
		return p.change(m.VIF), nil
	}
	return m.AttachVIF.Change(at)
}

// Change returns the update that follows the unbinding. Nova detaches VIFs that a tear down has removed, and need not wait for the cleaning.
func (m DetachNeutronVIF) Change(at Around) (Change, error) {
	if _, attached := holder(at, m.VIF); !attached {
		return nil, m.notAttached(at)
	}
	return m.DetachVIF.Change(at)
}

// needs names what Neutron asks of a port, as the end of a refusal.
func (m AttachVIF) needs() (text string) {
	if len(m.Networks) > 0 {
		text = fmt.Sprintf(" The port's physical_network must be unset or one of %s.", prose.OneOf(m.Networks))
	}
	if m.Cabled {
		text += " The port must have a local_link_connection."
	}
	return text
}

// VIFOperation returns the operation that passes a request on to Neutron; false = it needs none. old and next are the record that the
// request changes.
func VIFOperation(m node.Msg, at Around, old, next any) (node.ChangeVIF, bool) {
	switch m := m.(type) {
	case AttachNeutronVIF:
		_, repeated := holder(at, m.VIF)
		return node.ChangeVIF{Verb: node.VerbAttachVIF, Args: map[string]any{node.VIFID: m.VIF, node.VIFRepeated: repeated}}, true
	case DetachNeutronVIF:
		return VIFOperation(m.DetachVIF, at, old, next)
	case DetachVIF:
		return node.ChangeVIF{Verb: node.VerbDetachVIF, Args: map[string]any{node.VIFID: m.VIF}}, true
	}
	// As in Ironic, other fields reach Neutron with the next binding, and a deletion does not reach it.
	vif, args := "", map[string]any{}
	switch was := old.(type) {
	case *Port:
		x, _ := next.(*Port)
		if x == nil || x.NodeUUID != was.NodeUUID {
			break
		}
		if vif = attachedVIF(was.InternalInfo); x.Address != was.Address {
			args[node.VIFAddress] = was.Address
		}
		if clientID(x) != clientID(was) {
			args[node.VIFClientID] = clientID(was)
		}
	case *Portgroup:
		if x, _ := next.(*Portgroup); x != nil && x.NodeUUID == was.NodeUUID && x.Address != was.Address && x.Address != "" {
			vif, args[node.VIFAddress] = attachedVIF(was.InternalInfo), was.Address
		}
	}
	return node.ChangeVIF{Verb: node.VerbUpdateVIF, Args: node.With(args, node.VIFID, vif)}, vif != "" && len(args) > 0
}

// EditVIF returns the change that the outcome of a VIF operation makes. at.Node must have no intent.
func EditVIF(at Around, e node.VIFEdit) (Change, error) {
	if e.Former == nil {
		return DetachVIF{e.VIF}.Change(at)
	}
	address, readdressed := e.Former[node.VIFAddress].(string)
	changed := []string{"address", "extra"}
	for _, p := range at.Ports {
		if attachedVIF(p.InternalInfo) != e.VIF {
			continue
		}
		want := *p
		if readdressed {
			want.Address = address
		}
		if id, ok := e.Former[node.VIFClientID].(string); ok && id != "" {
			want.Extra = node.With(p.Extra, node.VIFClientID, id)
		} else if ok {
			want.Extra = node.Without(p.Extra, node.VIFClientID)
		}
		return PortRules.Change(Update[Port]{&want, changed}), nil
	}
	for _, g := range at.Groups {
		if attachedVIF(g.InternalInfo) == e.VIF {
			want := *g
			want.Address = address
			return PortgroupRules.Change(Update[Portgroup]{&want, changed}), nil
		}
	}
	return nil, DetachVIF{e.VIF}.notAttached(at)
}

// VIF returns the VIF that is attached to the port; "" = none is.
func (p *Port) VIF() string { return attachedVIF(p.InternalInfo) }

// VIF returns the VIF that is attached to the port group; "" = none is.
func (g *Portgroup) VIF() string { return attachedVIF(g.InternalInfo) }

// InNeutron names a Neutron port that would outlast the deletion of a node, and how to end it; "" = the records name none.
func (r Records) InNeutron() string {
	if vifs := VIFs(r.Ports, r.Groups); len(vifs) > 0 {
		return fmt.Sprintf("VIF %s is attached to it. Detach it", vifs[0])
	}
	for _, p := range r.Ports {
		if use, id := p.ownVIF(); id != "" {
			return fmt.Sprintf("it is still in the %s network as Neutron port %s. Clean the node", use, id)
		}
	}
	return ""
}

// Wiring returns what the records say about the node's place in Neutron.
func (r Records) Wiring() node.Wiring {
	w := node.Wiring{VIFs: VIFs(r.Ports, r.Groups)}
	for _, p := range r.Ports {
		w.Cabled, w.OwnPorts = w.Cabled || len(p.LocalLinkConnection) > 0, w.OwnPorts || p.InOwnNetwork()
	}
	return w
}

// holder returns the port or port group to which a VIF is attached.
func holder(at Around, vif string) (plug, bool) {
	all := plugs(at.Ports, at.Groups)
	if i := slices.IndexFunc(all, func(p plug) bool { return p.vif == vif }); i >= 0 {
		return all[i], true
	}
	return plug{}, false
}

// clientID returns the DHCP client identifier of an InfiniBand port; "" = it has none.
func clientID(p *Port) string {
	id, _ := p.Extra[node.VIFClientID].(string)
	return id
}
