// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/GehirnInc/crypt/sha256_crypt"

	"ferrite/bmc"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/rootdevice"
)

// AgentSkills is what the interfaces named "agent" can do. RAID steps are the agent's own and run through the deploy interface.
var AgentSkills = node.Skills{Kinds: []string{"inspect", "raid", "rescue"}, Agent: true, Steps: []node.StepRow{{Interface: "rescue", Step: "rescue", Acts: gate.Configures}}}

// inBand inspects and rescues. Inspection needs no command: the agent sends its inventory unasked.
type inBand struct{ r *runner }

// AgentFiles names the kernel and ramdisk of a node's agent. Rescue falls back on the deploy pair, and never mixes the two pairs.
func (c Config) AgentFiles(n *node.Node, rescue bool) (kernel, ramdisk string) {
	kernel, ramdisk, _ = c.siteFiles(n, true)
	kernel, ramdisk = cmp.Or(str(n.DriverInfo, "rescue_kernel"), kernel), cmp.Or(str(n.DriverInfo, "rescue_ramdisk"), ramdisk)
	if rescue && kernel+ramdisk != "" {
		return kernel, ramdisk
	}
	kernel, ramdisk, _ = c.siteFiles(n, false)
	return cmp.Or(str(n.DriverInfo, "deploy_kernel"), kernel), cmp.Or(str(n.DriverInfo, "deploy_ramdisk"), ramdisk)
}

// ValidateAgent says what is missing to boot the agent.
func (b inBand) ValidateAgent(n *node.Node, kind string) error {
	if kind == "inspect" && slices.Contains(b.r.cfg.InspectHooks, "root-device") {
		if err := rootdevice.Check(n.Properties, nil); err != nil {
			return err
		}
	}
	kernel, ramdisk := b.r.cfg.AgentFiles(n, kind == "rescue")
	switch {
	case b.r.cfg.agentISO(n, kind == "rescue") != "":
	case kind != "rescue" || kernel+ramdisk == "":
		if err := b.r.ValidateRamdisk(n); err != nil {
			return err
		}
	case kernel == "" || ramdisk == "":
		return errors.New("no rescue system can be booted: wanted both rescue_kernel and rescue_ramdisk, in driver_info or in the conductors' settings")
	}
	return cmp.Or(b.r.cfg.checkAgentBoot(n, kind), b.r.cfg.Drivers.CheckBootMode(n))
}

// RunStep gives the agent the rescue password. The agent then closes its API, so a lost answer cannot be asked for: ErrGone makes the
// rules boot the ramdisk again.
func (b inBand) RunStep(ctx context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	if !AgentSkills.Runs(c.Step) {
		return bmc.StepResult{}, &node.Error{Op: "RunStep", Node: c.Node.UUID, Kind: node.Unsupported, Text: fmt.Sprintf(
			"node does not support this step: %s.%s needs the agent's ramdisk and a deploy interface that boots it", c.Step.Interface, c.Step.Step)}
	}
	a, err := b.r.at(c.Node)
	if err != nil {
		return bmc.StepResult{}, err
	}
	if c.Again {
		if _, err := a.Commands(ctx); err != nil {
			return bmc.StepResult{}, fmt.Errorf("%w: %w", bmc.ErrGone, err)
		}
	}
	if _, _, err := b.r.recognized(ctx, a, c); err != nil {
		return bmc.StepResult{}, err
	}
	hash, err := sha256_crypt.New().Generate([]byte(str(c.Step.Args, node.RescuePassword)), nil) // nil = a random salt
	if err != nil {
		return bmc.StepResult{}, fmt.Errorf("hashing the rescue password: %w", err)
	}
	said, err := command(ctx, a, c, "rescue.finalize_rescue", map[string]any{"rescue_password": hash, "hashed": true})
	if err == nil && !said.Ended() {
		said, err = a.Wait(ctx, said.ID)
	}
	if err != nil {
		return bmc.StepResult{}, gone(err, err)
	}
	forget := map[string]any{"agent_url": nil, "agent_secret_token": nil, "agent_verify_ca": nil} // the ramdisk now belongs to the tenant
	return bmc.StepResult{Learned: &node.Learned{Internal: forget}}, said.Err()
}
