// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"ferrite/bmc"
	"ferrite/deploy/agent"
	"ferrite/deploy/image"
	"ferrite/deploy/imageserver"
	"ferrite/deploy/imageserver/registry"
	"ferrite/internal/diskimage"
	"ferrite/internal/sched/byteshare"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/node/rootdevice"
)

// Config is what a conductor's agents have in common.
type Config struct {
	Kernel  string `setting:"deploy_kernel"`  // of nodes whose driver_info names none
	Ramdisk string `setting:"deploy_ramdisk"` // likewise
	// RescueKernel and RescueRamdisk are the rescue system of nodes whose driver_info names none; "" = the deploy ramdisk.
	RescueKernel  string `setting:"rescue_kernel"`
	RescueRamdisk string `setting:"rescue_ramdisk"`
	// ByArch comes before those four.
	ByArch ByArch
	// MACs are the addresses of a node's ports, for the agent.
	MACs func(node string) []string

	// Disks are the disks of a node's inventory; nil = it has none.
	Disks func(node string) []any
	// Inventory returns a node's inventory with at least the recognize.Members; nil = it has none.
	Inventory func(node string) *inventory.Hardware
	// Around returns the records that an agent is compared with; nil = none is compared.
	Around func(*node.Node, *inventory.Hardware) inventory.Around
	// DiskUsers returns the nodes in use that may have or protect a disk; nil = there are none.
	DiskUsers func(*node.Node, *rootdevice.Device) []*node.Node
	// Drives reads the config drives that lie outside their nodes' records.
	Drives DriveReader
	// InstanceNetwork returns the network data of a node whose network driver has the skill Addresses; nil = it has no address.
	InstanceNetwork func(ctx context.Context, n *node.Node) (map[string]any, error)
	// KeepDrives leaves a config drive without network data as it is.
	KeepDrives bool `setting:"disable_configdrive_check"`

	// StepFailed gets the archive of logs that was fetched after a failed step, or why there is none. It may be nil.
	StepFailed func(n *node.Node, archive string, problem error)

	// ProjectHosts are the hosts that a request may be redirected to once it has begun at one of them.
	ProjectHosts []string `setting:"project_url_hosts"`

	Servers  *imageserver.Servers // nil = no login, and the system's authorities
	Registry *registry.Client     // nil = none is asked

	Erasure Erasure
	// BIOSBootLoader lets agents run an image's own grub-install, and so any code of that image (CVE-2026-43003).
	BIOSBootLoader bool `setting:"agent.enable_bios_bootloader_install"`

	DefaultBootMode string   `setting:"deploy.default_boot_mode"` // of nodes that name none, and whose BMC reports none
	Formats         []string `setting:"permitted_image_formats"`  // see image.Formats
	InspectHooks    []string `setting:"inspector.hooks"`          // to tell whether an inspection reads the root device hints

	DownloadSource string       `setting:"image_download_source"` // of nodes that name none
	Cache          *image.Cache // nil without boot_listen
	Server         FileServer   // likewise
	Drivers        node.Drivers // to tell how a node boots

	ISOSource string `setting:"deploy.ramdisk_image_download_source"` // "local" = the conductors serve ready-made ISO images
	AgentTLS  agent.TLS

	// DialAgent, if set, replaces TCP to the agents, so that tests can run on a fake clock.
	DialAgent func(ctx context.Context, network, address string) (net.Conn, error)
}

// Skills is what the driver can do.
var Skills = node.Skills{Kinds: []string{"deploy"}, Agent: true, Steps: []node.StepRow{ // the agent's own steps that are safe to repeat
	{Interface: "deploy", Step: "write_image", Acts: gate.Erases, Tries: 2},
	{Interface: "deploy", Step: "erase_devices", Acts: gate.Erases},
	{Interface: "deploy", Step: "erase_devices_metadata", Acts: gate.Erases},
	{Interface: "deploy", Step: "erase_devices_express", Acts: gate.Erases},
	{Interface: "deploy", Step: "erase_pstore", Acts: gate.Configures},
	{Interface: "deploy", Step: "clean_uefi_nvram", Acts: gate.Configures},
	{Interface: "raid", Step: "delete_configuration", Acts: gate.Erases},
}}

func newRunner(cfg Config) *runner {
	if cfg.MACs == nil {
		cfg.MACs = func(string) []string { return nil }
	}
	if cfg.Disks == nil {
		cfg.Disks = func(string) []any { return nil }
	}
	if cfg.Inventory == nil {
		cfg.Inventory = func(string) *inventory.Hardware { return nil }
	}
	agents := agent.Defaults()
	agents.Dial = cfg.DialAgent
	agents.TLS = cfg.AgentTLS
	return &runner{cfg: cfg, sources: cfg.sources(), agents: agent.New(agents), drives: byteshare.Pool{Share: driveShare}}
}

// deployer is a deploy interface that works through the agent.
type deployer interface {
	bmc.StepRunner
	bmc.StepFollower
	bmc.AgentProber
	bmc.RamdiskValidator
	bmc.ImageValidator
	bmc.UseChecker
	examineImage(ctx context.Context, n *node.Node) diskimage.Content
	verifyImage(ctx context.Context, n *node.Node, request string, wait time.Duration) (bool, error)
}

func deployDriver(d deployer) *bmc.Driver {
	return &bmc.Driver{Skills: &Skills, Steps: d, Follower: d, Prober: d, Ramdisk: d, Image: d, Uses: d, ExamineImage: d.examineImage, VerifyImage: d.verifyImage}
}

// runner talks to the agents.
type runner struct {
	cfg      Config
	agents   *agent.Agents
	sources  *sources
	drives   byteshare.Pool // bounds the stored config drives that are in memory
	networks sync.Map       // the network data for config drives, by StepCall.Run
	waited   sync.Map       // ids of commands that were polled closely; later a heartbeat prompts each poll

	sightings sightings
	looked    sync.Map // rootdevice.Signatures by sightingSource
}

// flows maps a node's state to the agent's name for the flow, which is part of its command names.
var flows = map[node.State]string{
	node.Deploying: "deploy", node.WaitCallBack: "deploy", node.Servicing: "service", node.ServiceWait: "service",
	node.Cleaning: "clean", node.CleanWait: "clean",
}

// at returns a node's agent, at the address from its heartbeats.
func (r *runner) at(n *node.Node) (*agent.Agent, error) {
	info := n.DriverInternalInfo
	if str(info, "agent_url") == "" {
		return nil, errors.New("no agent was heard since the machine was booted")
	}
	at := agent.Address{URL: str(info, "agent_url"), Certificate: str(info, "agent_verify_ca"), Token: str(info, "agent_secret_token"), Version: str(info, "agent_version")}
	if ref, stored := n.StoredDrive(); stored && flows[n.ProvisionState] == "deploy" {
		at.Drive = ref.Size
	}
	return r.agents.At(at)
}

// AgentAnswers implements bmc.AgentProber.
func (r *runner) AgentAnswers(ctx context.Context, n *node.Node) bool {
	a, err := r.at(n)
	if err == nil {
		_, err = a.Commands(ctx)
	}
	return err == nil
}

// RunStep does one step, or begins it.
func (r *runner) RunStep(ctx context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	return r.runStep(ctx, c, r.imageCall)
}

// completer fills in the arguments of a step. The call's node has the content of its config drive.
type completer func(context.Context, bmc.StepCall) (bmc.StepCall, error)

func (r *runner) runStep(ctx context.Context, c bmc.StepCall, complete completer) (bmc.StepResult, error) {
	if c.Step.Step == node.StepFindAgent {
		return r.findAgent(ctx, c.Node)
	}
	if c.Step.PreparesFile() {
		return r.fetchImage(ctx, c.Node, lockedWait)
	}
	own := map[string]func(context.Context, *agent.Agent, bmc.StepCall) (bmc.StepResult, error){
		"." + node.StepPlan: r.offer, "deploy.prepare_instance_boot": r.bootLoader, "deploy.tear_down_agent": r.powerOff,
	}[c.Step.Interface+"."+c.Step.Step]
	if own == nil && !c.Step.Agent {
		text := fmt.Sprintf("node does not support this step: %s.%s", c.Step.Interface, c.Step.Step)
		if c.Node.SkipsRamdisk() {
			text += ": it needs an agent, and none boots with disable_ramdisk or without deploy_kernel and deploy_ramdisk"
		}
		return bmc.StepResult{}, &node.Error{Op: "RunStep", Node: c.Node.UUID, Kind: node.Unsupported, Text: text}
	}
	a, err := r.at(c.Node)
	if err != nil && c.Step.Step == "tear_down_agent" { // a power step has ended it already
		return bmc.StepResult{}, nil
	}
	if err != nil {
		return bmc.StepResult{}, err
	}
	if own != nil {
		return own(ctx, a, c)
	}
	return r.execute(ctx, a, c, complete)
}

// offer asks which steps the agent has. It changes nothing, and may be asked again. It is the first command after each boot, so the
// agent must show here that it runs on the node's machine.
func (r *runner) offer(ctx context.Context, a *agent.Agent, c bmc.StepCall) (bmc.StepResult, error) {
	seen, own, err := r.recognized(ctx, a, c)
	if err != nil && !unanswered(ctx, err) { // a slow listing proves nothing, and no disk is chosen without one
		return bmc.StepResult{}, err
	}
	flow := flows[c.Node.ProvisionState]
	said, err := tell(ctx, a, flow+".get_"+flow+"_steps", r.params(r.unlisted(c.Node)))
	if err == nil && !said.Ended() {
		said, err = a.Wait(ctx, said.ID)
	}
	if err != nil {
		return bmc.StepResult{}, gone(err, err)
	}
	o, err := said.Offer()
	if err == nil {
		err = r.checkArguments(c.Node, o.Steps)
	}
	if err != nil {
		return bmc.StepResult{}, err
	}
	l := &node.Learned{Internal: map[string]any{node.HardwareManagers: object(o.Managers)}, Machine: own}
	for _, s := range o.Steps {
		l.Steps = append(l.Steps, node.StepSpec{Interface: s.Interface, Step: s.Step, Priority: s.Priority, Reboot: s.RebootRequested, Kept: !s.Abortable})
	}
	l.Disks = r.diskReport(c.Node, seen.present)
	if err := r.checkReturned(c, seen); err != nil {
		return bmc.StepResult{}, err
	}
	if err := r.checkRoom(ctx, a, c, seen, l.Steps); err != nil {
		return bmc.StepResult{}, err
	}
	return bmc.StepResult{Learned: l}, nil
}
