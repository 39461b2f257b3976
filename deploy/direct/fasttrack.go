// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/node"
)

const (
	identifyTimeout = 30 * time.Second // for the versions of a ramdisk's files
	proofTimeout    = 10 * time.Second // for a waiting agent's answer
)

// findAgent runs node.StepFindAgent. It only reads, and whatever goes wrong leads to a normal boot.
func (r *runner) findAgent(ctx context.Context, n *node.Node) (bmc.StepResult, error) {
	var found node.FoundAgent
	var err error
	if found.Boot, err = r.identifyBoot(ctx, n); err != nil {
		found.Why = "the ramdisk cannot be identified: " + err.Error()
	} else if n.Standby != nil && n.Standby.Digest == found.Boot.Digest {
		if err := r.proveAgent(ctx, n); err != nil {
			found.Why = "the waiting agent cannot be used: " + err.Error()
		} else {
			found.Answers = true
		}
	}
	return bmc.StepResult{Learned: &node.Learned{Agent: &found}}, ctx.Err()
}

// identifyBoot describes the agent that the node would boot now. The parameters of an inspection are left out.
func (r *runner) identifyBoot(ctx context.Context, n *node.Node) (node.AgentBoot, error) {
	c := r.cfg
	if c.Server == nil || c.Drivers.Of(n, "boot").Pretends {
		return node.AgentBoot{}, errors.New("the conductors do not serve it, which takes boot_listen and a boot interface other than fake")
	}
	what, files := c.agentSetup(n)
	unknown, _ := c.agentSetup(&node.Node{}) // what a machine boots from a card that has no port
	boot := node.AgentBoot{ReadyCD: c.agentISO(n, false) != "", Certain: c.bootsMedia(n) || what == unknown}
	var network map[string]any
	if c.bootsMedia(n) { // only a CD carries it
		network = n.NetworkData
	}
	// The agent keeps the formats and the boot loader option from its lookup.
	state := []any{what, n.DeployBootMode(c.DefaultBootMode), object(network), c.Formats, c.BIOSBootLoader}
	ctx, cancel := context.WithTimeout(ctx, identifyTimeout)
	defer cancel()
	for _, file := range files {
		if node.GlanceID(file) != "" { // the data of such an image never changes
			continue
		}
		version, err := c.Cache.Identity(ctx, file)
		if err != nil {
			return node.AgentBoot{}, err
		}
		state = append(state, version)
	}
	text, err := json.Marshal(state)
	if err != nil {
		return node.AgentBoot{}, err
	}
	boot.Digest = fmt.Sprintf("%.16x", sha256.Sum256(text))
	return boot, nil
}

// agentSetup returns the URLs of the files that a node's agent boots from, and a text with them and its parameters.
func (c Config) agentSetup(n *node.Node) (what string, files []string) {
	if iso := c.agentISO(n, false); iso != "" {
		return iso, []string{iso}
	}
	kernel, ramdisk := c.AgentFiles(n, false)
	return fmt.Sprintf("%q %q %s", kernel, ramdisk, c.Server.AgentSetup(n)), []string{kernel, ramdisk}
}

// proveAgent checks that the agent of the last flow still answers: the connection needs the key of the certificate from its first
// heartbeat, and the list of commands needs its token. An agent that has restarted has another certificate.
func (r *runner) proveAgent(ctx context.Context, n *node.Node) error {
	a, err := r.at(n)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, proofTimeout)
	defer cancel()
	said, err := a.Commands(ctx)
	if err != nil {
		return err
	}
	for _, c := range said.Commands {
		if !c.Ended() {
			return fmt.Errorf("it is busy with %s", c.Name)
		}
		// It remembers an image that it has written, and would not write it again.
		reads := slices.Contains([]string{"get_clean_steps", "collect_system_logs", hardwareInfo}, c.Name)
		if !reads && !strings.HasSuffix(c.Name, "_clean_step") {
			return fmt.Errorf("it has run %s, which is no part of a cleaning", c.Name)
		}
	}
	return nil
}
