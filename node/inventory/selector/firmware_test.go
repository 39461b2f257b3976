// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"ferrite/node"
	"ferrite/node/inventory/fwversion"
)

func TestAllSixOperatorsAgree(t *testing.T) {
	version := rapid.OneOf(
		rapid.SampledFrom([]string{"A42 v2.60 (08/11/2022)", "2.60", "2.6", "U8E122J", "U8E124A", "24.40.10.00", "24.40.1000", "1401"}),
		rapid.StringMatching(`(U30 v|v)?[12](\.(0|9|10)){0,2}(a|-rc1)?( \(04/2022\))?`))
	holding := map[fwversion.Order]string{fwversion.Less: "!= < <=", fwversion.Equal: "= <= >=", fwversion.Greater: "!= > >=", fwversion.Incomparable: ""}
	rapid.Check(t, func(t *rapid.T) {
		reported, written := rapid.OneOf(version, rapid.Just("nil")).Draw(t, "reported"), version.Draw(t, "written")
		n, order := machine("a", "M", 1, reported), fwversion.Compare(reported, written)
		var found []string
		for _, operator := range []string{"=", "!=", "<", "<=", ">", ">="} {
			s, err := Parse("firmware.bios" + operator + `"` + written + `"`)
			require.NoError(t, err)
			if s.Matches(n) {
				found = append(found, operator)
			}
			left := s.NewIncomparables()
			left.Add(n)
			require.Equal(t, order == fwversion.Incomparable, len(left.Warnings()) > 0, operator)
		}
		require.Equal(t, holding[order], strings.Join(found, " "))
	})
}

func TestNodesThatCannotBeComparedAreNamed(t *testing.T) {
	fleet := []*node.Node{machine("n1", "HPE", 1, "A42 v2.60 (08/11/2022)"), machine("n2", "Lenovo", 1, "U8E122J"), machine("n3", "DGX", 1, "nil")}
	for text, want := range map[string][2]string{
		"firmware.bios!=2.60":            {"", `2 nodes whose version, like "U8E122J", cannot be compared with it: n[2-3].`},
		"firmware.bios<3 model!=DGX":     {"n1", "1 node whose version"},
		"firmware.bios<3 !n2,n3":         {"n1", ""},
		"firmware.bios!=2.60,U8E124A":    {"n2", ": n3."},
		"firmware.bios!=nil":             {"n1n2", ""},
		"firmware.bios!=U8E*":            {"n1n3", ""},
		"firmware.nic<1.0":               {"", ": n[2-3]."},
		"firmware.nic>22":                {"n1n2n3", ""},
		"firmware.nic!=2.60":             {"n2n3", ""},
		"firmware.bios<3 firmware.nic=1": {"", ": n[2-3]."},
	} {
		s, err := Parse(text)
		require.NoError(t, err)
		found, review := "", s.NewReview()
		for _, n := range fleet {
			if review.Add(n); s.Matches(n) {
				found += n.Name
			}
		}
		warnings := strings.Join(review.Warnings(), " ")
		assert.Equal(t, want[0], found, text)
		assert.Contains(t, warnings, want[1], text)
		assert.Equal(t, want[1] != "", strings.Contains(warnings, "cannot be compared"), text)
	}
}

func TestEveryComponentCanBeSelected(t *testing.T) {
	gpu, plain := machine("gpu", "G", 1, "1.0"), machine("plain", "C", 1, "1.0")
	gpu.Hardware.Inventory = node.PackComponents([]node.Component{{Name: "hgx_fw_gpu.0", Version: "96.00.9F.00.01"}, {Name: "nic.slot.1", Version: "5.0"}, {Name: "tpm"}})
	for text, want := range map[string]string{
		"firmware.hgx_fw_gpu.0>96.00.74.00.01": "gpu", "firmware.hgx_fw_gpu.0!=96.00.74.00.01": "gpu", `firmware.hgx_fw_gpu.0=""`: "plain",
		"firmware.nic=5.0": "", "firmware.nic.slot.1=5": "gpu", "firmware.gpu9!=1.0": "No node reports a component gpu9",
		"firmware.tpm!=1.0": `The term firmware.tpm!=1.0 leaves out 1 node whose version, like "", cannot be compared with it`, `firmware.tpm=""`: "gpuplain",
	} {
		s, err := Parse(text)
		require.NoError(t, err)
		found, left := "", s.NewIncomparables()
		for _, n := range []*node.Node{gpu, plain} {
			if left.Add(n); s.Matches(n) {
				found += n.Name
			}
		}
		warning, _, _ := strings.Cut(strings.Join(left.Warnings(), ""), ":")
		assert.Equal(t, want, found+warning, text)
	}
}
