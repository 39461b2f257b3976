// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"ferrite/deploy/boot"
	"ferrite/deploy/image"
	"ferrite/internal/host/cpuarch"
	"ferrite/node"
	"ferrite/node/inventory/hostaddr"
)

// isoLifetime is long because a ramdisk instance boots its CD again after years. The node's record ends a URL, see isoSubject.
const isoLifetime = 20 * 365 * 24 * time.Hour

// isoSubject is what the URL of a node's CD signs. The agent's token is part of it, so an old URL never
// reveals a later token.
func (s *Server) isoSubject(n *node.Node) string {
	subject := "iso " + n.UUID
	op, kept := cmp.Or(n.Paused, n.Intent), n.KeptBoot()
	switch deployment := text(n.DriverInternalInfo, node.DeploymentIDKey); {
	case n.BootsInstance() && deployment != "":
		return subject + " deployment " + deployment + " instance " + n.InstanceUUID
	case n.BootsInstance():
		return subject + " instance " + n.InstanceUUID
	case kept != nil && kept.ReadyCD:
		return subject + " operation " + kept.Op
	case op == nil || !op.Media || kept != nil: // the CD of a kept agent was ejected, and its token is still valid
		return subject + " none"
	case s.ReadyISO(n) != "":
		return subject + " operation " + op.ID
	}
	return subject + " token " + text(n.DriverInternalInfo, "agent_secret_token")
}

// ISOURL is the signed URL from which a node's BMC reads its CD. It ends in .iso and has no query, as some BMCs demand.
func (s *Server) ISOURL(n *node.Node, bmcHost string) (string, error) {
	base, err := s.bmcBaseURL(n, bmcHost, s.isoUsesTLS(n))
	return base + "/media/" + s.sign(s.isoSubject(n), isoLifetime) + "/" + n.UUID + ".iso", err
}

// AgentSetup returns a text that changes with the parameters of the node's agent, apart from its token and those of an inspection.
func (s *Server) AgentSetup(n *node.Node) string {
	p := s.agentParams(n, s.configuredAPI(n), false)
	trust := sha256.Sum256(p.Trust)
	p.Trust = trust[:]
	return fmt.Sprintf("%+v", p)
}

// CheckISO reports a file of a node's CD that the conductor cannot read.
func (s *Server) CheckISO(n *node.Node, kernel, ramdisk string) error {
	loaders, err := s.bootloaders(n)
	if err != nil {
		return err
	}
	sources, err := s.allAdmitted(n, append([]string{kernel, ramdisk}, loaders...)...)
	for _, source := range sources {
		if err == nil {
			err = s.Cache.Reachable(source)
		}
	}
	return err
}

// PrepareISO makes sure that a node's CD can be served. After wait it returns image.ErrPending.
func (s *Server) PrepareISO(ctx context.Context, n *node.Node, wait time.Duration) error {
	cd, err := s.OpenISO(ctx, n, wait)
	if err != nil {
		return err
	}
	if s.expectsNetwork(n) {
		kernel, ramdisk := s.BootFiles(n)
		_, err = s.template(ctx, n, bootFiles{kernel, ramdisk}, true, true, wait)
	}
	return errors.Join(err, cd.Close())
}

// expectsNetwork reports whether a network driver may add network data to a node's CD, which it does only once the machine is off.
func (s *Server) expectsNetwork(n *node.Node) bool {
	forAgent := !n.BootsInstance() && s.ReadyISO(n) == ""
	return forAgent && n.NeedsCDNetwork() && s.Drivers.Of(n, "network").Addresses
}

// networkOfCD returns the network data on a node's CD. The agent gets the node's own, or else that of its network driver. Without DHCP
// it needs some address, so during a deployment it borrows that of the instance, unless a lessee may have chosen that.
func networkOfCD(n *node.Node) map[string]any {
	if made := n.CDNetwork(); made != nil && !n.BootsInstance() {
		return made
	}
	deploys := slices.Contains([]node.State{node.Deploying, node.WaitCallBack, node.DeployHold}, n.ProvisionState)
	borrows := deploys && len(n.NetworkData) == 0 && n.Lessee == ""
	if borrows || n.BootsInstance() {
		return hostaddr.OfInstance(n.NetworkData, n.InstanceInfo)
	}
	return n.NetworkData
}

// bootFiles are the URLs of what a CD of our own boots.
type bootFiles struct{ kernel, ramdisk string }

// template returns the ISO template that all nodes with the same files share.
func (s *Server) template(ctx context.Context, n *node.Node, files bootFiles, forAgent, network bool, wait time.Duration) (image.Image, error) {
	loaders, err := s.bootloaders(n)
	if err != nil {
		return image.Image{}, err
	}
	inputs, err := s.allAdmitted(n, append([]string{files.kernel, files.ramdisk}, loaders...)...)
	if err != nil {
		return image.Image{}, err
	}
	name := "ISO template 2" // raise the number when the layout changes
	if network {
		name += " with network data"
	}
	trust := s.AgentTrust != nil && forAgent
	if trust {
		name += " with authorities"
	}
	config, err := boot.FurtherGRUBConfig(s.GRUBConfig)
	if err != nil {
		return image.Image{}, err
	}
	if config != "" {
		name += " with " + config
	}
	return s.Cache.Build(ctx, image.Recipe{
		Name: name, Inputs: inputs, Overhead: boot.TemplateOverhead,
		Make: func(out, work string, in []string) error {
			if err := checkPair(cpuarch.OfFile(in[0]), cpuarch.OfFile(in[2])); err != nil {
				return err
			}
			t := boot.Template{Kernel: in[0], Ramdisk: in[1], Bootloader: in[2], GRUBConfig: config, Network: network, Trust: trust}
			if bios := in[3:]; len(bios) > 0 {
				t.ISOLINUX, t.LDLinux = bios[0], bios[1]
			}
			return t.Build(out, work)
		},
	}, wait)
}

// OpenISO returns a node's CD. After wait it returns image.ErrPending.
func (s *Server) OpenISO(ctx context.Context, n *node.Node, wait time.Duration) (io.ReadSeekCloser, error) {
	if ready := s.ReadyISO(n); ready != "" {
		ready, err := s.admitted(n, ready)
		if err != nil {
			return nil, err
		}
		if node.GlanceID(ready) != "" {
			f, err := s.openCached(ctx, ready, wait)
			return f.Content, err
		}
		f, err := boot.Open(ready, s.Folders)
		if f.URL != "" && ready == n.Displaced()[node.MediaCD] { // a BMC has named it, and project_url_hosts has not seen it
			return nil, errors.New("the BMC reads this image from its source")
		}
		if f.URL != "" {
			f, err = s.openCached(ctx, ready, wait)
		}
		return f.Content, err
	}
	params, err := s.params(ctx, n, n.Inspects(), boot.Client{})
	if err != nil {
		return nil, err
	}
	if !params.Instance {
		params.Token, params.Media = text(n.DriverInternalInfo, "agent_secret_token"), n.UUID
	}
	kernel, ramdisk := s.BootFiles(n)
	return s.openMadeISO(ctx, n, bootFiles{kernel, ramdisk}, params, wait)
}

// openMadeISO returns a CD of our own.
func (s *Server) openMadeISO(ctx context.Context, n *node.Node, files bootFiles, params boot.Params, wait time.Duration) (io.ReadSeekCloser, error) {
	network, err := json.Marshal(networkOfCD(n))
	if err != nil {
		return nil, err
	}
	template, err := s.template(ctx, n, files, !params.Instance, len(networkOfCD(n)) > 0, wait)
	if err != nil {
		return nil, err
	}
	f, err := os.Open(template.Path)
	if err != nil {
		return nil, err
	}
	cd, err := boot.OpenISO(f, template.Size, params, network)
	if err != nil {
		f.Close()
		return nil, err
	}
	return struct {
		io.ReadSeeker
		io.Closer
	}{cd, f}, nil
}

// serveISO answers at once, outside the queue of disk images: a BMC reads many small ranges and times out quickly.
func (s *Server) serveISO(w http.ResponseWriter, r *http.Request) {
	n := s.signedNode(w, r, strings.TrimSuffix(r.PathValue("file"), ".iso"), s.cdKeys, s.isoSubject)
	if n == nil {
		return
	}
	cd, err := s.OpenISO(r.Context(), n, cacheWait)
	if err != nil {
		s.Logger.Warn("a BMC cannot get its ISO image", "node", n.UUID, "error", err)
		unavailable(w, err)
		return
	}
	defer cd.Close()
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Cache-Control", "no-store")
	http.ServeContent(w, r, "", time.Time{}, s.followCD(n, cd))
}
