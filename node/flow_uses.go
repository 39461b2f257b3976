// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// FlowKind names a flow.
type FlowKind string

// The kinds of flows.
const (
	FlowDeploy   FlowKind = "deploy" // a rebuild, too
	FlowTearDown FlowKind = "tear down"
	FlowClean    FlowKind = "clean"
	FlowService  FlowKind = "service"
	FlowInspect  FlowKind = "inspect"
	FlowRescue   FlowKind = "rescue"
	FlowUnrescue FlowKind = "unrescue"
	FlowAdopt    FlowKind = "adopt"
)

// Use is something that a flow boots or installs.
type Use string

// The uses of flows.
const (
	UseAgent      Use = "the deploy ramdisk"
	UseInspection Use = "the inspection ramdisk"
	UseRescue     Use = "the rescue ramdisk"
	UseImage      Use = "what the agent installs"
	UseInstance   Use = "a new instance that runs from memory"
	UseReturn     Use = "the instance that runs from memory, afterwards"
	UseNextStart  Use = "the instance that runs from memory, if the machine restarts"
	UseInstaller  Use = "an installer"
	UseFirmware   Use = "a firmware image"
)

// Interface returns the kind of interface whose driver knows the files of a use.
func (u Use) Interface() string {
	switch u {
	case UseInspection:
		return "inspect"
	case UseRescue:
		return "rescue"
	default:
		return "deploy"
	}
}

// FlowChecks are the drivers' answers about what a plan uses. They do no IO. An empty text means that a check has passed.
type FlowChecks interface {
	// Files returns the files of a use.
	Files(n *Node, u Use) []File
	// Use says why the node's values do not suit a use.
	Use(n *Node, u Use) string
	// AgentFiles is the part of the check of UseAgent that judges the form of the files' names.
	AgentFiles(n *Node) string
	// Parts says why the network or storage driver would fail a flow.
	Parts(n *Node, kind string, flow FlowKind) string
}

// AgentWorks reports whether an agent is to install and clean the node: its driver has one, and there is a ramdisk to boot it from.
func (x *Facts) AgentWorks(n *Node) bool {
	return x.Drivers.Of(n, "deploy").Agent && x.RamdiskInvalid == ""
}
