// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
)

var (
	// gpuID matches the IDs of a GPU's PCI device and of its main firmware, not those of its root of trust or its InfoROM.
	gpuID = regexp.MustCompile(`^((hgx_)?(fw_)?gpu(_sxm)?_?)[0-9]+$`)
	// anonymous matches names that say only that something is a GPU, or where it is.
	anonymous    = regexp.MustCompile(`(?i)^(processor|pcie (device|function)|gpu[ _]?[0-9]*|video\..*|devtype.*|[0-9]+|[0-9a-f]{2}(_[0-9a-f]{2})+)$`)
	consoleVideo = regexp.MustCompile(`(?i)matrox|aspeed|embedded video`)
)

const nvidia, amd = "10de", "1002"

// gpu is one GPU. An empty text is unknown.
type gpu struct{ vendor, model, pciID string }

// orElse fills in what another source knows about the same GPU.
func (g gpu) orElse(other gpu) gpu {
	return gpu{cmp.Or(g.vendor, other.vendor), cmp.Or(g.model, other.model), cmp.Or(g.pciID, other.pciID)}
}

// findGPUs returns the GPUs from the first source that shows any: processors, PCI devices, the firmware inventory. Sources overlap, so
// they are never added up. known is false if there may be more.
func (s *survey) findGPUs(own processors, pci pciList) (all []gpu, known bool) {
	all, complete := pci.gpuProcessors(own.all, ""), own.complete && s.systems().complete
	var onBoards []gpu
	for _, board := range s.systems().baseboards {
		p := s.processorsOf(board)
		onBoards, complete = append(onBoards, pci.gpuProcessors(p.all, fact(board, "Manufacturer"))...), complete && p.complete
	}
	if len(onBoards) > len(all) {
		all = onBoards
	}
	devices, failures := pci.gpus(), s.failures
	switch {
	case len(all) == len(devices) && len(slices.Compact(slices.Clone(devices))) == 1: // all alike, so their order does not matter
		for i := range all {
			all[i] = all[i].orElse(devices[0])
		}
		return all, complete || pci.complete
	case len(all) > 0 && (complete || len(all) >= len(devices)):
		return all, complete
	case len(devices) > 0:
		return devices, pci.complete
	}
	if all = s.gpusInFirmware(); len(all) > 0 {
		return all, true
	}
	shown := len(pci.devices) > 0 && s.System().Text("PowerState") == "On" // many BMCs learn of devices only in a boot
	readAll := complete && pci.complete && s.failures == failures
	return nil, shown && readAll
}

// gpuProcessors picks the GPUs among processors. vendor is that of their board.
func (l pciList) gpuProcessors(all []object, vendor string) (found []gpu) {
	for _, p := range all {
		if p.Text("ProcessorType") != "GPU" || consoleVideo.MatchString(p.Text("Manufacturer")+p.Text("Model")+p.Text("Name")) {
			continue
		}
		g := gpu{vendor: cmp.Or(fact(p, "Manufacturer"), vendor), model: modelOf(p)}
		device := p.Link("Links", "PCIeDevice")
		if i := slices.IndexFunc(l.devices, func(d pciDevice) bool { return device != "" && resource.SamePath(d.Link(), device) }); i >= 0 {
			g = g.orElse(append(l.devices[i].gpus(), gpu{})[0])
		}
		found = append(found, g)
	}
	return found
}

// modelOf returns the marketing name of a device. An iLO has it in Name, and a part number in Model.
func modelOf(o object) string {
	model, name := fact(o, "Model"), fact(o, "Name")
	if anonymous.MatchString(name) || name == o.Text("Id") {
		return model
	}
	if model == "" || model == fact(o, "PartNumber") {
		return name
	}
	return model
}

func (l pciList) gpus() (all []gpu) {
	for _, d := range l.devices {
		all = append(all, d.gpus()...)
	}
	return all
}

// gpus returns a GPU for each function that is one. Supermicro leaves the functions blank, and names the device GPU1.
func (d pciDevice) gpus() (all []gpu) {
	g := gpu{vendor: cmp.Or(fact(d.Properties, "Manufacturer"), fact(d.Properties, "Oem", "Supermicro", "GPUVendor")), model: modelOf(d.Properties)}
	for _, f := range d.functions {
		if isGPU(f) {
			all = append(all, g.orElse(gpu{pciID: hexOf(f, "VendorId") + ":" + hexOf(f, "DeviceId")}))
		}
	}
	if all == nil && !d.IsAbsent() && gpuID.MatchString(slug(d.Text("Id"))) {
		return []gpu{g}
	}
	return all
}

// isGPU judges a PCI function. Every server has a VGA controller for its console, and old ones have AMD's.
func isGPU(f object) bool {
	class, vendor := hexOf(f, "ClassCode"), hexOf(f, "VendorId")
	displays := f.Text("DeviceClass") == "DisplayController" || strings.HasPrefix(class, "03")
	if !displays || f.Text("FunctionType") == "Virtual" {
		return false
	}
	return vendor == nvidia || vendor == amd && !strings.HasPrefix(class, "0300")
}

func hexOf(o object, key string) string {
	return strings.TrimPrefix(strings.ToLower(resource.Clip(o.Text(key))), "0x")
}

// gpusInFirmware counts GPUs by the IDs of the firmware inventory. Where both the BMC and a baseboard list them, the longer list counts.
func (s *survey) gpusInFirmware() []gpu {
	if !s.systems().alone {
		return nil
	}
	most, byPrefix := 0, map[string]int{}
	for _, path := range s.paths(firmwarePart, s.updateService().Link("FirmwareInventory")) {
		if parts := gpuID.FindStringSubmatch(idOf(path)); parts != nil {
			byPrefix[parts[1]]++
			most = max(most, byPrefix[parts[1]])
		}
	}
	return make([]gpu, most)
}

// asJSON returns GPUs as plugin data.
func asJSON(all []gpu) []any {
	out := []any{}
	for _, g := range all[:min(len(all), maxGPUs)] {
		out = append(out, map[string]any{"vendor": g.vendor, "model": g.model, "pci_id": g.pciID})
	}
	return out
}
