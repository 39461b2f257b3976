// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"cmp"
	"encoding/base64"
	"fmt"

	"ferrite/node"
	"ferrite/node/rootdevice"
)

// ProblemInstaller is the kind of a problem that keeps an installer from a node.
const ProblemInstaller ProblemKind = "installer"

var noInstaller = wording{node.Invalid, "Node %s cannot run an installer: %s."}

// installation plans a deployment by an installer. It needs no agent.
func (p *planner) installation(f *Flow, asked node.Installer) {
	last, failed := p.n.Installation()
	failed = failed && p.n.ProvisionState == node.DeployFailed
	p.takeInstance()
	p.n.DriverInternalInfo = node.Without(p.n.DriverInternalInfo, node.DeployedKey) // the installer chooses its own disks
	p.useParts(f, true)
	p.report(ProblemPower, "power", badDeployInfo, p.facts.PowerInvalid)
	p.report(ProblemInstaller, "deploy", noInstaller, cmp.Or(p.unfitForInstaller(asked), p.endangeredChild()))
	if failed && !asked.Reinstall && last.Stage == node.InstallFinished {
		p.report(ProblemInstaller, "deploy", noInstaller, `its last installer has finished, and another would erase that system. `+
			`Start the system with "ferrite node provision active", or install it again with "ferrite node deploy --reinstall"`)
	} else if failed && !asked.Reinstall { // a script or a job may repeat its request unseen, and a restored record does not know what came after it
		p.report(ProblemInstaller, "deploy", noInstaller, fmt.Sprintf("its last installer may have run, and another would erase what that has installed (%s). "+
			`Check the machine, and install it again with "ferrite node deploy --reinstall"`, last.LastSign()))
	}
	media := p.drivers.Of(p.n, "boot").BootMedia
	if !media {
		p.needsPort(badDeployInfo)
	}
	node.Installation{
		Kernel: asked.Kernel, Initrd: asked.Initrd, ISO: asked.ISO, Arguments: asked.Arguments, AnswerName: asked.AnswerName, Secret: asked.Secret,
		UntilOff: asked.UntilOff, Fetches: len(asked.Answers) > 0 && asked.ISO == "", Timeout: cmp.Or(asked.Timeout, p.policy.InstallerTimeout),
		Settle: p.policy.InstallerSettle, Stage: node.InstallOffered,
	}.KeepIn(p.n)
	if media && asked.AnswerName != "" {
		p.n.DriverInternalInfo = node.With(p.n.DriverInternalInfo, node.InstallerDrive, true)
	}
	p.use(f, node.UseInstaller)
	f.Switches, f.OnDisks = true, []DiskStep{{Name: "the installer", Work: node.Installs}}
	f.Steps = []node.StepSpec{
		{Step: node.StepBootInstaller},
		{Step: node.StepRunInstaller, Args: map[string]any{node.AnswersArg: base64.StdEncoding.EncodeToString(asked.Answers)}},
		{Step: node.StepSettle},
	}
	f.Steps = append(f.Steps, afterInstaller(f)...)
}

// afterInstaller returns the steps that start the installed system.
func afterInstaller(f *Flow) []node.StepSpec {
	if len(f.Parts) > 0 { // drivers move a machine between networks, and attach its volumes, only while it is off
		return []node.StepSpec{{Step: node.StepShutDown}, {Step: node.StepBootInstalled}}
	}
	return []node.StepSpec{{Step: node.StepBootInstalled}}
}

// continuesInstallation reports whether a request is to start the system of an installer that had finished when its deployment failed.
// That is all that a request can mean which has nothing else to deploy.
func (p *planner) continuesInstallation(m node.SetProvision) bool {
	n, deploy := p.n, p.drivers.Of(p.n, "deploy")
	last, _ := n.Installation()
	installed := n.ProvisionState == node.DeployFailed && last.Stage == node.InstallFinished && last.Failure == ""
	hasSteps := len(m.DeploySteps)+len(p.facts.Templates) > 0 || m.Configdrive != nil
	hasSystem := node.Text(n.InstanceInfo[node.ImageSource]) != "" || deploy.Netboot || p.facts.Volumes.Root != ""
	return installed && !hasSteps && !hasSystem
}

// unfitForInstaller says why the node or the cluster cannot run an installer; "" = both can.
func (p *planner) unfitForInstaller(asked node.Installer) string {
	n, deploy, boot := p.n, p.drivers.Of(p.n, "deploy"), p.drivers.Of(p.n, "boot")
	switch hasDrive := boot.BootMedia && boot.MediaDevice == ""; {
	case p.facts.NoInstallers != "":
		return fmt.Sprintf("conductor %s could take the node over, and is too old for installers or has no boot_listen. "+
			"Upgrade it, set boot_listen, or evict it if it is gone for good", p.facts.NoInstallers)
	case !deploy.Agent || deploy.Netboot:
		return fmt.Sprintf(`its deploy interface is %q, which installs nothing on a disk. Set deploy_interface to "direct"`, n.Interfaces["deploy"])
	case asked.ISO != "" && !hasDrive:
		return fmt.Sprintf(`an ISO image needs a virtual CD drive, and its boot interface is %q. Set boot_interface to "redfish-virtual-media", or give a kernel and an initrd`, n.Interfaces["boot"])
	case n.DisablePowerOff:
		return "it has disable_power_off, so a boot of the installer could not be distinguished from an earlier one. Unset it, or deploy an image"
	case n.RootVolume() != "":
		return "it boots from a volume. Remove that volume target, or deploy without an installer"
	case len(p.facts.Templates) > 0 || p.facts.TemplateInvalid != "":
		return "instance_info.traits names deploy templates, whose steps an installation does not run. Run them in a manual cleaning, and remove the traits"
	case p.facts.TakenDisk != "":
		return p.facts.TakenDisk + ". Take it from this machine, and inspect the node. Or add it to this node's properties." + rootdevice.SkipKey +
			`, spare it in the answer file, and use "ferrite node deploy --allow protected-disks"`
	case rootdevice.HasSkipList(n.Properties) && !asked.RiskProtected:
		return "it has properties." + rootdevice.SkipKey + `, which no installer reads. Spare those disks in the answer file, and use "ferrite node deploy --allow protected-disks"`
	}
	return errorText(p.drivers.CheckBootMode(n))
}

// endangeredChild says which child would lose its power when an installer ends; "" = none would. One that is off comes on with its parent.
func (p *planner) endangeredChild() string {
	if p.facts.Kin == nil {
		return ""
	}
	for _, child := range node.FedBy(p.facts.Kin, p.n) {
		if child.InUse() || child.Suspect || child.WorksOnMachine() {
			return p.n.Mention(child) + " is in use or at work, and would lose its power when the installer ends. Deploy an image, or free that child first"
		}
	}
	return ""
}
