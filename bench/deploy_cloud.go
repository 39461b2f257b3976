// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"ferrite/client"
	"ferrite/cluster/conductor"
	"ferrite/internal/openstack"
	"ferrite/internal/sim/simcloud"
	"ferrite/node"
)

// switchTakes is how long a bound port stays DOWN. The conductor polls it meanwhile.
const switchTakes = time.Second

const (
	figDeployCPU     = "cpu_ms_per_deploy"
	figNeutronWrites = "neutron_writes_per_deploy"
	figDownloads     = "image_downloads"
)

// DeployCloud installs fleets with simulated Glance and Neutron, in turns with a standalone conductor that serves the image itself.
func DeployCloud(ctx context.Context, cfg DeployConfig) (*Report, error) {
	r := newReport("deploy-cloud", cfg.BMCs, cfg.Rounds)
	r.Notes = append(r.Notes, fmt.Sprintf("Three conductors with machines of their own take turns. Each machine has one port. "+
		"In the cloud, a deployment includes the attachment of its VIF, each round has a new image, and a bound port becomes ACTIVE after %s. "+
		"The standalone conductor has image_download_source local. No conductor's API asks for tokens. A first round is not counted.", switchTakes))
	rows := []*Row{r.row("ferrite, neutron", ""), r.row("ferrite, flat", ""), r.row("ferrite, standalone", "")}
	var sites []*installation
	for _, network := range []string{"neutron", "flat", ""} {
		s := &installation{ctx: ctx, cfg: cfg, crew: crew{ctx: ctx, self: cfg.Self, dir: cfg.Dir}}
		if network != "" {
			s.tenant = &tenant{site: s, cloud: simcloud.New(), networkInterface: network}
			defer s.tenant.cloud.Close()
		}
		defer s.close()
		if err := s.beginCached(); err != nil {
			return nil, err
		}
		sites = append(sites, s)
	}
	for round := range cfg.Rounds + 1 {
		for i, s := range sites {
			row := rows[i]
			if round == 0 { // it signs in, opens the BMCs' sessions and fetches the ramdisk
				cfg.say("warming up: %s", row.Name)
				row = new(Row)
			} else {
				cfg.say("round %d of %d: %s", round, cfg.Rounds, row.Name)
			}
			if s.tenant != nil {
				s.tenant.prepare(round)
			}
			if err := s.round(row); err != nil {
				return nil, err
			}
			if row.Note != "" {
				return nil, fmt.Errorf("%s: a deployment has failed: %s", rows[i].Name, row.Note)
			}
		}
	}
	r.sum()
	for i, row := range rows[:2] {
		of := ", " + sites[i].tenant.networkInterface
		r.goal("Neutron writes for a machine"+of, row.spread(figNeutronWrites), 5)
		r.goal("image downloads for a conductor"+of, row.spread(figDownloads), 1)
		r.goal("CPU of the conductor"+of+" : standalone", ratioOf(row, rows[2], figDeployCPU), 1.5)
	}
	return r, nil
}

// beginCached is begin with a conductor from whose cache the agents get their images.
func (s *installation) beginCached() error {
	t := s.tenant
	if t == nil {
		return s.begin(func(c setup) (string, error) { c.Cached = true; return s.startAlone(c) }, 0)
	}
	if err := t.cloud.Listen("127.0.0.1:0"); err != nil {
		return err
	}
	t.cloud.SetActiveAfter(switchTakes)
	t.cloud.AddNetwork(simcloud.Network{Name: "provisioning", Physnet: "physnet1"})
	t.network = t.cloud.AddNetwork(simcloud.Network{Name: "tenant", Physnet: "physnet1"}).ID
	if err := s.begin(func(c setup) (string, error) { c.Cloud = t.cloud.AuthURL(); return s.startAlone(c) }, 0); err != nil {
		return err
	}
	return s.each(t.wire)
}

// joinCloud gives a conductor its accounts in a simulated cloud.
func joinCloud(cc *conductor.Config, keystone string) {
	for _, a := range []*openstack.Account{&cc.Glance.Account, &cc.Neutron.Account} {
		a.AuthURL, a.User, a.Password, a.Project = keystone, simcloud.ServiceUser, simcloud.Password, simcloud.ServiceProject
	}
	cc.Neutron.Provisioning, cc.Neutron.Cleaning = "provisioning", "provisioning"
	cc.Policy.Enabled["network"] = []string{"noop", "flat", "neutron"}
	cc.Boot.URL = "http://" + cc.Boot.Listen
	cc.Neutron.DHCP.BootURL = cc.Boot.URL
}

// tenant does what Nova does for the deployments of one site, and counts the conductor's calls.
type tenant struct {
	site             *installation
	cloud            *simcloud.Cloud
	networkInterface string
	network          string   // its ID
	vifs             []string // of this round, by machine
	calls            int      // before this round
}

// wire gives a node its network interface, and its port a place on a switch.
func (t *tenant) wire(i int) error {
	s := t.site
	var listed struct{ Ports []client.Port }
	if err := s.api.Do(s.ctx, http.MethodGet, "/v1/nodes/"+ident(i)+"/ports", nil, &listed); err != nil {
		return err
	}
	link := []map[string]any{{"op": "add", "path": "/local_link_connection", "value": map[string]any{"switch_id": "0a:00:00:00:00:01", "port_id": ident(i)}}}
	if err := s.turn(i, "manage", node.Manageable); err != nil {
		return err
	}
	for _, port := range listed.Ports {
		if err := s.api.Do(s.ctx, http.MethodPatch, "/v1/ports/"+port.UUID, link, nil); err != nil {
			return err
		}
	}
	if _, err := s.api.Patch(s.ctx, ident(i), client.Op{Op: "add", Path: "/network_interface", Value: t.networkInterface}); err != nil {
		return err
	}
	return s.turn(i, "provide", node.Available)
}

// prepare makes the image and the ports of a round.
func (t *tenant) prepare(round int) {
	for _, id := range t.vifs {
		t.cloud.DeletePort(id)
	}
	t.vifs = nil
	for range t.site.cfg.BMCs {
		t.vifs = append(t.vifs, t.cloud.AddPort(simcloud.Port{NetworkID: t.network, DeviceOwner: "compute:nova"}).ID)
	}
	image := t.cloud.AddImage(simcloud.Image{Data: fmt.Append(smallImage(), round)})
	t.site.source = map[string]any{"image_source": image.ID, "root_gb": "10"}
	t.calls = t.cloud.Count("")
}

func (t *tenant) attach(i int) error {
	return t.site.api.Do(t.site.ctx, http.MethodPost, "/v1/nodes/"+ident(i)+"/vifs", map[string]any{"id": t.vifs[i]}, nil)
}

// count adds the calls of a round to its row.
func (t *tenant) count(row *Row) {
	var writes, reads, downloads float64
	for _, call := range t.cloud.Calls("")[t.calls:] {
		switch {
		case call.Route == "GET images/{id}/file":
			downloads++
		case call.Service == simcloud.Neutron && call.Write():
			writes++
		default:
			reads++
		}
	}
	machines := float64(t.site.cfg.BMCs)
	row.add(figNeutronWrites, writes/machines)
	row.add("other_calls_per_deploy", reads/machines)
	row.add(figDownloads, downloads)
}
