// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"context"
	"crypto/sha256"
	"fmt"

	"ferrite/client"
)

// addBaselines stores a baseline for the Redfish machines of each model. A few of them differ from it.
func (d *demo) addBaselines(ctx context.Context, api *client.Client) error {
	image := func(component, version, file string) client.BaselineComponent {
		return client.BaselineComponent{Component: component, Version: version, URL: d.site.image(file), Checksum: fmt.Sprintf("%x", sha256.Sum256(filler(file, firmwareSize)))}
	}
	bmc, gpus := image("bmc", newBMC, bmcFile), image("hgx_fw_gpu_sxm_*", newGPU, gpuFile)
	gpus.Count, gpus.Targets = 8, &[]string{} // one image updates all of them
	settings := map[string]string{"ProcVirtualization": "Enabled", "LogicalProc": "Enabled"}
	all := []client.BaselineComponent{bmc, image("bios", newBIOS, biosFile)}
	if err := api.AddBaseline(ctx, client.Baseline{Name: "c100", Selector: "model=C100 driver=redfish", Firmware: all, BIOS: settings}, true); err != nil || d.o.bmcs <= gpuDrift {
		return err
	}
	all = []client.BaselineComponent{bmc, {Component: "bios", Version: gpuBIOS}, gpus}
	return api.AddBaseline(ctx, client.Baseline{Name: "g800", Selector: "model=G800 driver=redfish", Firmware: all, BIOS: settings}, true)
}

// baselines are the commands that show the drift and fix that of the GPU servers.
func (d *demo) baselines() []try {
	command := self() + " baseline diff" + d.apiFlag()
	if d.o.bmcs <= gpuDrift {
		return []try{{command, "compare firmware and BIOS settings with the baselines"}}
	}
	return []try{{command + "\n  " + self() + " baseline apply g800" + d.apiFlag(), "compare firmware and BIOS settings with the baselines, and fix the GPU servers"}}
}
