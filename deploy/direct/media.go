// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/node"
)

// MediaSkills is what a boot interface for virtual media can do.
var MediaSkills = node.Skills{Kinds: []string{"boot"}, BootMedia: true}

// HTTPBootSkills is what a boot interface can do whose firmware fetches the ISO image itself.
var HTTPBootSkills = node.Skills{Kinds: []string{"boot"}, BootMedia: true, MediaDevice: "uefihttp"}

// MediaBoot makes the driver of a boot interface with either skills, over a BMC's virtual drives or its HTTP boot URL.
func (c *Config) MediaBoot(drive Drive) *bmc.Driver {
	m := mediaBoot{*c, drive}
	return &bmc.Driver{Steps: m, Follower: m}
}

// Drive is the part of bmc.VirtualMedia that a boot needs.
type Drive = bmc.Drive

// bootChecker is a Drive that can tell, before the machine is switched off, that it will not boot this way.
type bootChecker interface {
	CheckBoot(ctx context.Context, n *node.Node) error
}

type mediaBoot struct {
	cfg   Config
	drive Drive
}

func (c Config) bootsMedia(n *node.Node) bool { return c.Drivers.Of(n, "boot").BootMedia }

// agentISO is the ready-made ISO image of a node's agent; "" = it boots a kernel and a ramdisk.
func (c Config) agentISO(n *node.Node, rescue bool) string {
	if !c.bootsMedia(n) {
		return ""
	}
	kernel, _, _ := c.siteFiles(n, true)
	iso, _ := node.AgentISO(n.DriverInfo, "rescue_iso")
	if rescue && cmp.Or(iso, str(n.DriverInfo, "rescue_kernel"), kernel) != "" {
		return iso
	}

	iso, _ = node.AgentISO(n.DriverInfo, "deploy_iso")
	return iso
}

// instanceISO is the ready-made ISO image of a ramdisk instance, or "".
func (c Config) instanceISO(n *node.Node) string {
	if !c.bootsMedia(n) {
		return n.NetworkISO()
	}
	return str(n.InstanceInfo, "boot_iso")
}

// ReadyISO returns the URL of the ready-made ISO image that a node boots now; "" = the conductor makes one.
func (c Config) ReadyISO(n *node.Node) string {
	switch {
	case !n.BootsInstance():
		return c.agentISO(n, n.Rescues())
	case !c.namesInstance(n) && insertable(n.Displaced()[node.MediaCD]):
		return n.Displaced()[node.MediaCD]
	}
	return c.instanceISO(n)
}

// isRemote reports whether the BMC reads a ready-made image from its source, without the conductor.
func isRemote(iso string) bool {
	return iso != "" && !strings.HasPrefix(iso, "file:") && node.GlanceID(iso) == ""
}

var errNoISOServer = errors.New("virtual media needs conductors that serve its ISO image: set boot_listen on each, or name a ready-made image's http URL in deploy_iso")

// checkMedia refuses a request whose CD cannot be had.
func (c Config) checkMedia(n *node.Node, iso, kernel, ramdisk string) error {
	if err := checkISO("the ISO image", c.unlessInGlance(iso)); err != nil {
		return err
	}
	switch {
	case isRemote(iso):
		_, err := c.servesISO(n, iso)
		return err
	case c.Server == nil:
		return errNoISOServer
	case iso != "":
		return nil
	}
	return c.Server.CheckISO(n, kernel, ramdisk)
}

// RunStep runs one part of a boot from the CD.
func (m mediaBoot) RunStep(ctx context.Context, c bmc.StepCall) (res bmc.StepResult, err error) {
	n := c.Node
	if n.Installing() && c.Step.Step != node.StepEject {
		return installerMedia{m}.run(ctx, c)
	}
	switch c.Step.Step {
	case node.StepMakeISO:
		if drive, ok := m.drive.(bootChecker); ok {
			if err := drive.CheckBoot(ctx, n); err != nil {
				return res, err
			}
		}
		return m.prepareAndNote(ctx, n, lockedWait)
	case node.StepToken:
		if m.cfg.ReadyISO(n) == "" && !n.BootsInstance() { // the agent on a ready-made CD gets its token at the lookup
			res.Learned = &node.Learned{Internal: map[string]any{"agent_secret_token": rand.Text() + rand.Text(), "agent_url": nil, "agent_verify_ca": nil}}
		}
		return res, nil
	case node.StepInsert:
		url, err := m.url(n)
		if err != nil {
			return res, err
		}
		if err = m.insert(ctx, n, url, c.Permit); err == nil && n.ReturnsToInstance() {
			res.Learned, err = m.putBack(ctx, n, c.Permit)
		}
		return res, err
	case node.StepEject:
		err := m.eject(ctx, n, c.Permit)
		if s := m.share(n); err == nil && s != nil {
			err = s.remove(ctx, c.Permit, false)
		}
		if err == nil && n.ReturnsToInstance() {
			res.Learned, err = m.putBack(ctx, n, c.Permit)
		} else if err == nil && n.DriverInternalInfo[node.InstallerDrive] != nil {
			res.Learned = &node.Learned{Internal: map[string]any{node.InstallerDrive: nil}}
		}
		return res, err
	}
	return res, &node.Error{Op: "RunStep", Node: n.UUID, Kind: node.Unsupported, Text: fmt.Sprintf("node does not support this step: %s.%s", c.Step.Interface, c.Step.Step)}
}

// FollowStep waits for the ISO template.
func (m mediaBoot) FollowStep(ctx context.Context, n *node.Node, _ node.StepSpec, _ string) (bmc.StepResult, error) {
	if n.Installing() {
		return installerMedia{m}.prepareCD(ctx, n, pausedWait)
	}
	return m.prepareAndNote(ctx, n, pausedWait)
}

func (m mediaBoot) prepareAndNote(ctx context.Context, n *node.Node, wait time.Duration) (bmc.StepResult, error) {
	res, err := m.prepare(ctx, n, wait)
	if err != nil {
		return res, err
	}
	return m.noteDisplaced(ctx, n, res)
}

func (m mediaBoot) prepare(ctx context.Context, n *node.Node, wait time.Duration) (bmc.StepResult, error) {
	if _, err := m.removableURL(n); err != nil {
		return bmc.StepResult{}, err
	}
	url, err := m.url(n)
	if s := m.share(n); err == nil && s != nil && isHTTP(url) {
		return fileResult(m.prepareShare(ctx, n, s, wait))
	}
	if err != nil || url == m.cfg.ReadyISO(n) {
		return bmc.StepResult{}, err
	}
	return fileResult(m.cfg.Server.PrepareISO(ctx, n, wait))
}

// url is where the BMC reads the CD.
func (m mediaBoot) url(n *node.Node) (string, error) {
	iso := m.cfg.ReadyISO(n)
	if served, err := m.cfg.servesISO(n, iso); !served {
		return iso, err
	}
	if m.cfg.Server == nil {
		return "", errNoISOServer
	}
	return m.cfg.Server.ISOURL(n, m.bmcHost(n))
}

func (m mediaBoot) bmcHost(n *node.Node) string {
	endpoint := m.cfg.Drivers.Endpoint(n)
	return strings.Trim(endpoint[:max(0, strings.LastIndex(endpoint, ":"))], "[]")
}
