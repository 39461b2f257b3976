// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/internal/openstack"
	"ferrite/node"
)

// lookupTime is how long a request waits for Neutron before anything is committed.
const lookupTime = 15 * time.Second

// FindVIF checks that a caller may attach a port, and finds its physical networks.
func (d *driver) FindVIF(ctx context.Context, n *node.Node, id string, by bmc.VIFCaller) (bmc.VIF, error) {
	ctx, cancel := context.WithTimeout(ctx, lookupTime)
	defer cancel()
	p, err := d.portFor(ctx, id, by)
	if err == nil {
		err = p.checkFree(n)
	}
	vif := bmc.VIF{ID: id, Cabled: d.isolates}
	if err == nil {
		vif.Networks, err = d.physnetsOf(ctx, p)
	}
	if err != nil {
		return bmc.VIF{}, &node.Error{Op: "FindVIF", Node: n.UUID, Kind: kindOf(ctx, err), Text: fmt.Sprintf("Unable to attach VIF %s: %v.", id, err)}
	}
	return vif, nil
}

// unusable is the refusal of a port that cannot be the node's VIF.
func unusable(format string, args ...any) error {
	return &node.Error{Kind: node.Invalid, Text: fmt.Sprintf(format, args...)}
}

// portFor reads a port that the caller may use. Seeing it is not enough, because Neutron shows the owner of a shared network all ports
// in it. The refusal does not say whether the port exists.
func (d *driver) portFor(ctx context.Context, id string, by bmc.VIFCaller) (*port, error) {
	missing := unusable("Neutron has no such port in your project")
	anyProject := by.Operator // Neutron takes no token of the system scope
	if !by.Operator && by.Token != "" && d.cfg.Account.Auth != openstack.None {
		err := d.service.Do(ctx, openstack.Call{Method: http.MethodGet, Path: portPath(id), As: by.Token}, nil)
		switch status := openstack.Status(err); {
		case isGone(err), status == http.StatusForbidden:
			return nil, missing
		case status == http.StatusUnauthorized:
			return nil, &node.Error{Kind: node.Forbidden, Text: "Neutron does not accept your token; sign in again"}
		case err != nil:
			return nil, err
		}
		anyProject = by.Privileged
	}
	p, err := d.port(ctx, id)
	switch {
	case isGone(err):
		if hidden := d.seesAll(ctx); hidden != nil {
			return nil, hidden
		}
		if by.Operator {
			return nil, unusable("Neutron has no such port")
		}
		return nil, missing
	case err != nil:
		return nil, err
	case !anyProject && (by.Project == "" || p.Project != by.Project):
		return nil, missing
	}
	return p, nil
}

// checkFree refuses a port that something other than the node uses. It does not name that host, which may be another project's node (A2).
func (p *port) checkFree(n *node.Node) error {
	switch {
	case p.Host != "" && p.Host != n.UUID:
		return unusable("the Neutron port is bound to another host; detach it there first")
	case strings.HasPrefix(p.DeviceOwner, "network:"):
		return unusable("the Neutron port belongs to Neutron itself (%.60s); create a port for the node", p.DeviceOwner)
	}
	return nil
}

// physnetsOf returns the physical networks on which a port can be bound; none = any. In a routed network, its address decides the segment.
func (d *driver) physnetsOf(ctx context.Context, p *port) ([]string, error) {
	network, err := d.network(ctx, p.NetworkID)
	if err != nil {
		return nil, err
	}
	all := network.physnets()
	if len(all) < 2 {
		return all, nil
	}
	for _, ip := range p.FixedIPs {
		var answer struct {
			Subnet struct {
				Segment string `json:"segment_id"`
			}
			Segment struct {
				Physnet string `json:"physical_network"`
			}
		}
		err := d.service.Do(ctx, openstack.Call{Method: http.MethodGet, Path: "subnets/" + url.PathEscape(ip.SubnetID)}, &answer)
		if err == nil && answer.Subnet.Segment != "" {
			err = d.service.Do(ctx, openstack.Call{Method: http.MethodGet, Path: "segments/" + url.PathEscape(answer.Subnet.Segment)}, &answer)
		}
		if err != nil {
			return nil, err
		}
		if answer.Segment.Physnet != "" {
			return []string{answer.Segment.Physnet}, nil
		}
	}
	return all, nil
}

// kindOf says how a caller hears of a failure. It is never a conflict, which Nova takes for an attached VIF.
func kindOf(ctx context.Context, err error) node.Kind {
	if e, ok := errors.AsType[*node.Error](err); ok {
		return e.Kind
	}
	switch status := openstack.Status(err); {
	case openstack.Temporary(err), ctx.Err() != nil:
		return node.Unavailable
	case status == http.StatusBadRequest, status == http.StatusConflict, isGone(err):
		return node.Invalid
	default:
		return node.Internal
	}
}
