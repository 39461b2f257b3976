// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func nodeOfArch(arch string) *node.Node {
	return &node.Node{Properties: map[string]any{"cpu_arch": arch}, Interfaces: map[string]string{"boot": "ipxe"}}
}

func pairsFor(archs ...string) (b ByArch) {
	for _, arch := range archs {
		b.Kernels, b.Ramdisks = append(b.Kernels, arch+":http://h/k-"+arch), append(b.Ramdisks, arch+":http://h/r-"+arch)
	}
	return b
}

func TestAgentFilesFollowTheArchitecture(t *testing.T) {
	mixed := Config{Kernel: "k", Ramdisk: "r", ByArch: pairsFor("arm64")}
	mixed.ByArch.RescueKernels, mixed.ByArch.RescueRamdisks = []string{"amd64:rescue-k"}, []string{"x86_64:rescue-r"}
	own := nodeOfArch("aarch64")
	own.DriverInfo = map[string]any{"deploy_kernel": "own-k", "deploy_ramdisk": "own-r"}
	for _, row := range []struct {
		cfg    Config
		n      *node.Node
		rescue bool
		want   string
	}{
		{mixed, nodeOfArch("aarch64"), false, "http://h/k-arm64 http://h/r-arm64"},
		{mixed, nodeOfArch("aarch64"), true, "http://h/k-arm64 http://h/r-arm64"},
		{mixed, nodeOfArch("x86_64"), false, "k r"},
		{mixed, nodeOfArch("x86_64"), true, "rescue-k rescue-r"},
		{mixed, nodeOfArch(""), false, "k r"},
		{mixed, own, false, "own-k own-r"},
		{Config{ByArch: pairsFor("arm64", "amd64")}, nodeOfArch(""), false, "http://h/k-amd64 http://h/r-amd64"},
		{Config{ByArch: pairsFor("amd64")}, nodeOfArch("arm64"), false, " "},
	} {
		kernel, ramdisk := row.cfg.AgentFiles(row.n, row.rescue)
		require.Equal(t, row.want, kernel+" "+ramdisk, "%v", row.n.Properties)
	}
}

func TestANodeWithoutFilesForItsArchitectureIsRefusedRatherThanLeftUnwiped(t *testing.T) {
	r, n := newRunner(Config{ByArch: pairsFor("x86_64")}), nodeOfArch("arm64")
	require.NoError(t, r.ValidateRamdisk(n), "an error would let cleaning pass without an agent")
	for _, err := range []error{r.ValidateFiles(n), r.ValidateBoot(n), inBand{r}.ValidateAgent(n, "inspect"), inBand{r}.ValidateAgent(n, "rescue")} {
		require.ErrorContains(t, err, "add aarch64:URL to the settings deploy_kernel_by_arch")
	}
}

func TestSettingsByArchitectureComeInPairs(t *testing.T) {
	b := pairsFor("arm64")
	require.NoError(t, b.Validate())
	b.RescueRamdisks = []string{"aarch64:8a81759a-f29b-454b-8ab3-161c6ca1882c"}
	require.ErrorContains(t, b.Validate(), "only one of rescue_kernel_by_arch and rescue_ramdisk_by_arch has a value for aarch64")
	require.True(t, Config{ByArch: b}.DefaultImage("8a81759a-f29b-454b-8ab3-161c6ca1882c"))
}
