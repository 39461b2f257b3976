// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/big"
	"math/bits"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
)

// Job is the request of a job that applies a baseline.
type Job struct {
	Name           string    `json:"baseline"`
	Digest         string    `json:"digest,omitempty"` // of the content that its user has seen; "" = any
	DisableRamdisk bool      `json:"disable_ramdisk,omitempty"`
	MixedModels    bool      `json:"allow_mixed_models,omitempty"`
	Content        *Baseline `json:"content,omitempty"` // as it was when the job was created; nil before
}

// JobIn returns the request in the body of a job; nil = it applies no baseline.
func JobIn(spec inventory.JobSpec, body string) *Job {
	var j Job
	if !spec.UpdatesFirmware() || json.Unmarshal([]byte(body), &j) != nil || j.Name == "" {
		return nil
	}
	return &j
}

// Verify returns an error if a component that the job has flashed shows a version that the baseline does not accept. The step takes 2.10
// for 2.10.0. j may be nil.
func (j *Job) Verify(n *node.Node, t inventory.JobTarget) error {
	if j == nil || j.Content == nil {
		return nil
	}
	left := j.Content.ChangesOf(ReadingOf(n, nil, nil).Components, nil).Within(t).flashes
	if len(left) == 0 {
		return nil
	}
	found, _ := n.Summary().Component(left[0].component)
	return fmt.Errorf("the update has ended, but %s has version %q: wanted %q; check the image, and write the version as the BMC does",
		found.Name, found.Version, j.Content.Firmware[left[0].entry].Version)
}

// Changes is what applying a baseline does to one machine.
type Changes struct {
	Equal bool // the machine has no findings at all

	baseline   *Baseline
	components []Installed // all of the machine
	flashes    []flash
	settings   []string
}

// flash is one component, and the index of the baseline's entry that has its image.
type flash struct {
	component string
	entry     int
}

// ChangesOf returns the changes for a machine's components, and for the BIOS settings among its findings.
func (b *Baseline) ChangesOf(components []Installed, findings []Finding) Changes {
	c := Changes{Equal: len(findings) == 0, baseline: b, components: components}
	for entry, wanted := range b.Firmware {
		for _, i := range components {
			if wanted.fixes(i) {
				c.flashes = append(c.flashes, flash{i.Component, entry})
			}
		}
	}
	if at := slices.IndexFunc(c.flashes, func(f flash) bool { return f.component == "bmc" }); at > 0 { // it performs the other updates
		bmc := c.flashes[at]
		c.flashes = slices.Insert(slices.Delete(c.flashes, at, at+1), 0, bmc)
	}
	for _, f := range findings {
		if f.Subject == OfSetting && f.Fixable {
			c.settings = append(c.settings, f.Name)
		}
	}
	return c
}

// None reports whether the machine is left alone.
func (c Changes) None() bool { return len(c.flashes)+len(c.settings) == 0 }

// Mask returns the changes for JobTarget.Changes: bit 0 stands for the BIOS settings, and the others for the baseline's entries.
func (c Changes) Mask() []byte {
	var mask big.Int
	mask.SetBit(&mask, 0, uint(min(len(c.settings), 1)))
	for _, f := range c.flashes {
		mask.SetBit(&mask, f.entry+1, 1)
	}
	return mask.Bytes()
}

func maskOf(t inventory.JobTarget) *big.Int { return new(big.Int).SetBytes(t.Changes) }

// Within leaves out the changes that the job's plan did not have for this target, if it has been planned.
func (c Changes) Within(t inventory.JobTarget) Changes {
	if len(t.Changes) == 0 {
		return c
	}
	mask := maskOf(t)
	c.flashes = slices.DeleteFunc(slices.Clone(c.flashes), func(f flash) bool { return mask.Bit(f.entry+1) == 0 })
	if mask.Bit(0) == 0 {
		c.settings = nil
	}
	return c
}

// Steps returns the steps of a cleaning or service. One step has all images, so that they can share a reboot. The settings come last,
// because a new BIOS may reset them.
func (c Changes) Steps() (steps []any) {
	add := func(kind, name string, settings []any) {
		if len(settings) > 0 {
			steps = append(steps, map[string]any{"interface": kind, "step": name, "args": map[string]any{"settings": settings}})
		}
	}
	var images, values []any
	for _, f := range c.flashes {
		images = append(images, c.baseline.Firmware[f.entry].update(f.component))
	}
	for _, name := range c.settings {
		values = append(values, map[string]any{"name": name, "value": c.baseline.BIOS[name]})
	}
	add("firmware", "update", images)
	add("bios", "apply_configuration", values)
	return steps
}

// Image is that of one entry of a baseline, with the targets that get it.
type Image struct {
	Component string
	Targets   []inventory.JobTarget

	entry Component
}

// Images returns the images that some of a job's targets get.
func (b *Baseline) Images(targets []inventory.JobTarget) (images []Image) {
	getting := make([][]inventory.JobTarget, len(b.Firmware))
	for _, t := range targets {
		mask := maskOf(t)
		for entry := range getting {
			if mask.Bit(entry+1) == 1 {
				getting[entry] = append(getting[entry], t)
			}
		}
	}
	for entry, c := range b.Firmware {
		if len(getting[entry]) > 0 {
			images = append(images, Image{c.Component, getting[entry], c})
		}
	}
	return images
}

// candidate stands for the targets of one model that are alike in their changes and in their use.
type candidate struct {
	index int
	inUse bool
	mask  *big.Int
}

// Order moves one machine of each model to the front, and marks it as First. It prefers a machine that is not in use, and then the one with
// the most changes. Further machines of a model follow if they get an image or settings that none before them gets.
func Order(targets []inventory.JobTarget, find func(uuid string) *node.Node) (ordered []inventory.JobTarget, _ inventory.Trial) {
	rounds := make([]int, len(targets)) // in which a target was picked, from 1
	for _, candidates := range candidatesByModel(targets, find) {
		for round, tried := 1, new(big.Int); ; round++ {
			untried := func(c candidate) int { return countBits(new(big.Int).AndNot(c.mask, tried)) }
			if candidates = slices.DeleteFunc(candidates, func(c candidate) bool { return untried(c) == 0 }); len(candidates) == 0 {
				break
			}
			best := slices.MinFunc(candidates, func(a, b candidate) int { return cmp.Or(compareUse(a, b), untried(b)-untried(a)) })
			rounds[best.index] = round
			tried.Or(tried, best.mask)
		}
	}
	var ones, further, rest []inventory.JobTarget
	for i, t := range targets {
		switch t.First = rounds[i] > 0; rounds[i] {
		case 0:
			rest = append(rest, t)
		case 1:
			ones = append(ones, t)
		default:
			further = append(further, t)
		}
	}
	return slices.Concat(ones, further, rest), inventory.Trial{Together: len(ones), All: len(ones) + len(further)}
}

func candidatesByModel(targets []inventory.JobTarget, find func(uuid string) *node.Node) map[string][]candidate {
	type kind struct {
		model, changes string
		inUse          bool
	}
	all, seen := map[string][]candidate{}, map[kind]bool{}
	for i, t := range targets {
		n := find(t.UUID)
		if n == nil {
			continue
		}
		s := n.Summary()
		if k := (kind{strings.ToLower(s.Vendor + "\n" + s.Model + "\n" + s.BoardID), string(t.Changes), n.InUse()}); !seen[k] {
			seen[k], all[k.model] = true, append(all[k.model], candidate{i, k.inUse, maskOf(t)})
		}
	}
	return all
}

func compareUse(a, b candidate) int {
	switch {
	case a.inUse == b.inUse:
		return 0
	case a.inUse:
		return 1
	default:
		return -1
	}
}

func countBits(x *big.Int) (count int) {
	for _, word := range x.Bits() {
		count += bits.OnesCount(uint(word))
	}
	return count
}
