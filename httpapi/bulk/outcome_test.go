// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/inventory"
)

func TestAFirmwareJobJudgesTheResultItself(t *testing.T) { // F3
	job := &inventory.Job{Spec: inventory.JobSpec{Verb: inventory.JobProvision, Target: inventory.JobFirmware}}
	job.Spec.SetSelector("n1 power=on", "power=on")
	job.Spec.WantVersion()
	assert.Equal(t, "power=on", job.Spec.FieldTerms())
	for _, c := range []struct {
		free           bool
		state          node.State
		version, error string
	}{
		{true, node.Available, "A42 v2.60", ""},
		{false, node.Manageable, "2.60", ""},
		{false, node.Active, "2.50", `bios has version "2.50": wanted "2.60"`},
		{false, node.Manageable, "", "is not known"},
		{true, node.Manageable, "2.60", "stays manageable"},
		{true, node.CleanFailed, "2.60", "clean failed"},
	} {
		n := &node.Node{ProvisionState: c.state, Hardware: &node.Summary{Firmware: []node.FirmwareVersion{{Component: "bios", Version: c.version}}}}
		r := judge(job, `{"component":"bios","version":"2.60"}`, inventory.JobTarget{Free: c.free}, n, true)
		assert.Equal(t, c.error == "", r.State == inventory.ItemSucceeded, "%+v", c)
		assert.Contains(t, r.Error, c.error)
	}
}
