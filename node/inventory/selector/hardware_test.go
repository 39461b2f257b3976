// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func machine(name, model string, cpus int, bios string) *node.Node {
	return &node.Node{Name: name, Hardware: &node.Summary{
		Vendor: "Acme Inc.", Model: model, Serial: "SN-" + strings.ToUpper(name), CPUs: cpus, MemoryMB: cpus << 12,
		Firmware: []node.FirmwareVersion{{Component: "bios", Version: bios}, {Component: "nic:N.1", Version: "22.3"}, {Component: "nic:N.2", Version: bios}},
	}}
}

func TestHardwareTerms(t *testing.T) {
	fleet := []*node.Node{machine("a", "Edge R640", 8, "2.9"), machine("b", "Edge R650", 64, "U30 v2.10"), {Name: "c"}}
	for text, want := range map[string]string{
		`serial=sn-a`: "a", `serial=""`: "c", `model="edge r6*"`: "ab", `vendor!=acme*`: "c",
		`cpus<64`: "a", `cpus=8,64`: "ab", `cpus!=8`: "bc", `cpus=""`: "c", `memory_mb>=262144`: "b",
		`firmware.bios<2.10`: "a", `firmware.bios<=2.10`: "ab", `firmware.bios>2.9`: "b", `firmware.bios!=2.9`: "bc", `firmware.bios=""`: "c",
		`firmware.bmc<9`: "", `firmware.nic<2.10`: "a", `firmware.nic:N.1<2.10`: "", `firmware.nic=22.*`: "ab",
	} {
		s, err := Parse(text)
		require.NoError(t, err, text)
		var found string
		for _, n := range fleet {
			if s.Matches(n) {
				found += n.Name
			}
		}
		assert.Equal(t, want, found, text)
	}
	for _, text := range []string{"firmware=1", "firmware.bois!=1", "firmware.nic:=1", "firmware.bios<", "firmware.bios<2.*", "firmware.bios<1,2", "memory_mb!=64G", "cpus=08", "model>1"} {
		_, err := Parse(text)
		assert.Error(t, err, text)
	}
}

// BenchmarkFields matches one term against 50,000 nodes.
func BenchmarkFields(b *testing.B) {
	fleet := make([]*node.Node, 50_000)
	for i := range fleet {
		fleet[i] = machine(fmt.Sprint("n", i), "PowerEdge R650", 64+i%2*64, fmt.Sprintf("2.%d.1", i%12))
		fleet[i].ResourceClass, fleet[i].Extra, fleet[i].Properties = "gpu", map[string]any{"rack": fmt.Sprint("r", i/40)}, map[string]any{"cpus": 64.0}
	}
	for _, text := range []string{"resource_class=gpu", "extra.rack=r7", "properties.cpus>=64", "serial=SN-N7", "model=*R650", "cpus>=64", "firmware.bios<2.10"} {
		b.Run(text, func(b *testing.B) {
			s, err := Parse(text)
			require.NoError(b, err)
			b.ReportAllocs()
			for b.Loop() {
				for _, n := range fleet {
					s.Matches(n)
				}
			}
		})
	}
}
