// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"ferrite/bmc"
	"ferrite/internal/openstack"
	"ferrite/internal/sched/ctxtime"
)

// Keys and values of a port.
const (
	keyHost    = "binding:host_id"
	keyProfile = "binding:profile"
	keyVNIC    = "binding:vnic_type"
	keyMAC     = "mac_address"
	keyOptions = "extra_dhcp_opts"

	baremetal = "baremetal"
)

// Pauses between the readings of a port.
const (
	firstPause   = 50 * time.Millisecond
	longestPause = 3 * time.Second
)

// attrs are the members of a port that a request sets.
type attrs = map[string]any

// port is what Neutron shows of a port.
type port struct {
	ID          string         `json:"id"`
	Name        string         `json:"name"`
	NetworkID   string         `json:"network_id"`
	Project     string         `json:"project_id"`
	MAC         string         `json:"mac_address"`
	DeviceID    string         `json:"device_id"`
	DeviceOwner string         `json:"device_owner"`
	Status      string         `json:"status"`
	AdminUp     *bool          `json:"admin_state_up"`
	Revision    *int           `json:"revision_number"`
	Host        string         `json:"binding:host_id"`
	VNIC        string         `json:"binding:vnic_type"`
	VIFType     string         `json:"binding:vif_type"`
	Profile     map[string]any `json:"binding:profile"`
	FixedIPs    []fixedIP      `json:"fixed_ips"`
	Allocation  string         `json:"ip_allocation"`
	Options     []option       `json:"extra_dhcp_opts"`
	Groups      []string       `json:"security_groups"`
}

type fixedIP struct {
	SubnetID string `json:"subnet_id"`
	Address  string `json:"ip_address,omitempty"`
}

// bound reports whether a mechanism driver has accepted the port. A failed binding is answered with 200, too.
func (p *port) bound() bool {
	return p.Host != "" && p.VIFType != "unbound" && p.VIFType != "binding_failed"
}

// boundElsewhere reports whether another machine uses the port. In a flat network it may do so with a binding that has failed.
func (p *port) boundElsewhere(node string) bool { return p.Host != "" && p.Host != node }

func portPath(id string) string { return "ports/" + url.PathEscape(id) }

func isGone(err error) bool { return refused(err, "PortNotFound") }

// port reads a port.
func (c *client) port(ctx context.Context, id string) (*port, error) {
	return portCall(ctx, c.service.Do, openstack.Call{Method: http.MethodGet, Path: portPath(id)})
}

// sender makes a call, and decodes its answer.
type sender func(ctx context.Context, call openstack.Call, out any) error

// portCall makes a call that is answered with a port.
func portCall(ctx context.Context, send sender, call openstack.Call) (*port, error) {
	var answer struct{ Port port }
	if err := send(ctx, call, &answer); err != nil {
		return nil, err
	}
	if answer.Port.ID == "" || answer.Port.VIFType == "" {
		return nil, fmt.Errorf("the answer of Neutron to %s shows no binding: wanted the roles admin and service for the account of [neutron]", call)
	}
	return &answer.Port, nil
}

// write makes a call that needs the permit, and returns the port unless it is deleted. With the port as it was read, Neutron refuses the
// call once the port has changed, so it can be sent again. That fences Neutron's database, but not the switch.
func (j *job) write(ctx context.Context, method string, read *port, body attrs) (*port, error) {
	call := openstack.Call{Method: method, Path: "ports", Before: func(ctx context.Context) error { return bmc.CheckPermit(ctx, j.permit) }}
	if body != nil {
		call.Body = attrs{"port": body}
	}
	if read != nil {
		call.Path = portPath(read.ID)
		if read.Revision != nil {
			call.Header = http.Header{"If-Match": {fmt.Sprint("revision_number=", *read.Revision)}}
		}
	}
	send := j.service.Do
	if reachesSwitch(read, body) {
		send = j.switches.do
	}
	if method == http.MethodDelete {
		return nil, send(ctx, call, nil)
	}
	return portCall(ctx, send, call)
}

// update reads a port and writes what change returns for it, unless that is nothing. It starts again if the port has changed in between,
// which Neutron does by itself, too.
func (j *job) update(ctx context.Context, id string, change func(*port) (attrs, error)) (*port, error) {
	const mostConflicts = 3
	for pause, conflicts := firstPause, 0; ; pause = min(2*pause, longestPause) {
		p, err := j.port(ctx, id)
		if err != nil {
			return nil, err
		}
		difference, err := change(p)
		if err != nil || len(difference) == 0 {
			return p, err
		}
		p, err = j.write(ctx, http.MethodPut, p, difference)
		if refused(err, "PortBound") && conflicts < mostConflicts {
			conflicts++
		} else if openstack.Status(err) != http.StatusPreconditionFailed {
			return p, err
		}
		if !ctxtime.Sleep(ctx, pause) {
			return nil, err
		}
	}
}

// remove deletes one of the conductor's own ports, and forgets it.
func (j *job) remove(ctx context.Context, p *port) error {
	id := p.ID
	for pause := firstPause; j.owns(p); pause = min(2*pause, longestPause) {
		_, err := j.write(ctx, http.MethodDelete, p, nil)
		if err == nil {
			break
		}
		if openstack.Status(err) == http.StatusPreconditionFailed && ctxtime.Sleep(ctx, pause) {
			p, err = j.port(ctx, id)
		}
		if isGone(err) {
			break
		}
		if err != nil {
			return err
		}
	}
	j.forget(id)
	return nil
}
