// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package belief

import (
	"slices"
	"time"

	"ferrite/node"
)

// A machine that overheats switches itself off, and does so again after each start. The power sync counts the power-offs that it
// reverses, and leaves the machine off at the third within an hour (P14).

const (
	selfOffWindow = time.Hour
	selfOffLife   = 24 * time.Hour // of the last one, so that the next shift still finds the problem
)

// startAgain judges a machine that is off against its record, and may be started.
func (r *reading) startAgain() Verdict {
	if !r.wentOffByItself() {
		return Verdict{Action: Force}
	}

	times := withSelfOff(r.env, r.n)
	switch {
	case !times.LeftOff():
		return Verdict{Action: Force, Reason: WentOffByItself} // the correction reads the machine again, and counts when it ends
	case r.NewlyOff: // the next reading confirms it
		return Verdict{Action: Ignore}
	default:
		keepSelfOffs(r.n, times)
		rememberRunning(r.n)
		return r.believe(KeepsGoingOff)
	}
}

// wentOffByItself reports whether nothing else explains the power-off. A machine that was not watched may have had a power
// cut, a technician's visit, or a restart of its BMC, which does not know the state at first.
func (r *reading) wentOffByItself() bool {
	env, n := r.env, r.n
	if !r.Watched {
		return false
	}

	rebooted := owesStart(env, n) || MayRestart(env, n)
	lateCommand := env.Facts.MayGoOff(n) || CopyLeft(env, n, node.PowerOff) > 0
	firmware, _ := n.WriteWait()
	commanded := rebooted || lateCommand
	return !commanded && !firmware.Seen && !installerMayEnd(env, n)
}

// installerMayEnd reports whether a deployment has ended while an installer may still run. Its power-off is then the first one.
func installerMayEnd(env *node.Env, n *node.Node) bool {
	ranFor := n.ProvisionUpdatedAt.Sub(n.SwitchedAt()) // negative if the machine was switched after the deployment
	outlastedWait := n.Installer != nil && ranFor >= n.Installer.Settle
	bootsAnyImage := n.Interfaces["deploy"] == "ramdisk" && ranFor >= 0
	justDeployed := n.ProvisionState == node.Active && env.Since(n.ProvisionUpdatedAt) < env.Policy.InstallerTimeout
	return justDeployed && (outlastedWait || bootsAnyImage)
}

// mayReturn reports whether a machine is recorded as off only because it has switched itself off. A later change of its provision
// state, such as a teardown, counts on its being off.
func mayReturn(n *node.Node) bool {
	times := n.SelfOffs()
	meantOff := n.KeptOff != nil || n.WantedPower == node.PowerOff || n.ProvisionUpdatedAt.After(times.Last())
	return times.LeftOff() && !meantOff
}

// withSelfOff returns the power-offs of the last hour, and one now.
func withSelfOff(env *node.Env, n *node.Node) node.SelfOffs {
	recent := slices.DeleteFunc(n.SelfOffs(), func(at time.Time) bool { return env.Since(at) >= selfOffWindow })
	return append(recent, env.Now)
}

// SelfOffReversed counts a power-off whose correction has found the machine off too, and has started it.
func SelfOffReversed(env *node.Env, n *node.Node) { keepSelfOffs(n, withSelfOff(env, n)) }

// ForgetSelfOffs begins the count anew.
func ForgetSelfOffs(n *node.Node) { keepSelfOffs(n, nil) }

// selfOffsEnd returns when the times are forgotten. Those of a machine that was left off are not.
func selfOffsEnd(n *node.Node) (end time.Time, found bool) {
	times := n.SelfOffs()
	return times.Last().Add(selfOffLife), len(times) > 0 && !times.LeftOff()
}

func forgetOldSelfOffs(env *node.Env, n *node.Node) {
	if end, found := selfOffsEnd(n); found && !env.Now.Before(end) {
		ForgetSelfOffs(n)
	}
}

// settleSelfOffs notes that a machine which was left off runs again. Its next power-off within the hour is the third once more.
func settleSelfOffs(n *node.Node) {
	if times := n.SelfOffs(); times.LeftOff() && n.PowerState == node.PowerOn {
		keepSelfOffs(n, times[1:])
	}
}

func keepSelfOffs(n *node.Node, times node.SelfOffs) {
	if len(times) == 0 {
		n.DriverInternalInfo = node.Without(n.DriverInternalInfo, node.SelfOffsKey)
		return
	}

	list := make([]any, len(times))
	for i, at := range times {
		list[i] = at.UTC().Format(time.RFC3339)
	}
	n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.SelfOffsKey, list)
}
