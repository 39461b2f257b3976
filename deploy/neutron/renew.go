// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"ferrite/deploy/boot"
	"ferrite/node"
)

// bootServers returns the servers that this conductor names in a node's boot options; "" = it cannot or need not write any.
func (d *driver) bootServers(n *node.Node) string {
	dhcp := &d.cfg.DHCP
	byHTTP, needed := bootsByHTTP[n.Interfaces["boot"]]
	if !needed || dhcp.Provider != "neutron" {
		return ""
	}

	base, err := dhcp.baseURL()
	if err != nil {
		return ""
	}
	if byHTTP && !dhcp.bootsByBIOS(n) {
		return node.MaskURLs(base)
	}

	tftp, err := dhcp.tftpServer(base)
	if err != nil {
		return ""
	}
	return node.MaskURLs(base) + " " + tftp.String()
}

// noteBootOptions reports that the ports from which the machine boots next have this conductor's options.
func (j *job) noteBootOptions() {
	j.learned = cmp.Or(j.learned, &node.Learned{})
	j.learned.BootOptions = true
}

// renewBootOptions replaces the options that another conductor has written. It changes no binding, because the machine may be running.
func (j *job) renewBootOptions(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, node.RenewalTime)
	defer cancel()

	wanted, err := j.cfg.DHCP.options(j.node)
	if err != nil {
		return err
	}

	for _, id := range j.recordedPorts() {
		_, err := j.update(ctx, id, func(p *port) (attrs, error) {
			changes := p.optionChanges(wanted, "")
			if len(changes) == 0 || !j.bootsFromConductor(p) {
				return attrs{}, nil
			}
			if j.node.Intent.IsPowerAction() {
				j.pause = j.cfg.SetupDelay
			}
			return attrs{keyOptions: changes}, nil
		})
		if err != nil && !isGone(err) {
			return err
		}
	}

	j.noteBootOptions()
	return nil
}

// recordedPorts returns the IDs of our own ports and of the VIFs.
func (j *job) recordedPorts() []string {
	ids := slices.Sorted(maps.Keys(j.noted))
	for _, at := range j.vifs {
		ids = append(ids, at.vif)
	}
	return ids
}

// bootsFromConductor reports whether a port is bound to the node and names a conductor's script. Any other is Ironic's or the tenant's.
func (j *job) bootsFromConductor(p *port) bool {
	script := boot.SecretPath(node.Text(j.node.DriverInternalInfo[boot.SecretKey])) + "ipxe"
	return p.Host == j.node.UUID && slices.ContainsFunc(p.Options, func(o option) bool {
		isScript := o.Name == optScript || o.Name == optScript6
		return isScript && o.Value != nil && strings.HasSuffix(*o.Value, script)
	})
}
