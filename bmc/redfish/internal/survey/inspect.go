// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"cmp"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
	"ferrite/node/inventory"
)

const (
	gibibyte    = 1 << 30
	minRootDisk = 4 * gibibyte
	maxWhole    = 1 << 53 // up to which JSON numbers are exact
)

// architectures go by InstructionSet, or else by ProcessorArchitecture.
var architectures = map[string]string{
	"x86-64": "x86_64", "x86": "i686", "IA-64": "ia64", "ARM-A32": "arm", "ARM-A64": "aarch64", "MIPS32": "mips", "MIPS64": "mips64",
	"PowerISA": "ppc64le", "RV64": "riscv64", "family x86": "x86_64", "family ARM": "aarch64",
}

// Processors that name neither are known by their models.
var (
	armModel = regexp.MustCompile(`(?i)\b(armv[89]|aarch64|arm64|grace|neoverse|altra|ampereone)`)
	x86Model = regexp.MustCompile(`(?i)\b(xeon|epyc)\b`)
)

// virtualMedium matches the models of the USB drives that a BMC emulates for virtual media.
var virtualMedium = regexp.MustCompile(`(?i)^\s*virtual (cd|dvd|hdisk|floppy)`)

// pick copies properties under the inventory's names; pairs are like "name=Id size#CapacityBytes". Clients decode the agent's types, so
// "=" gives a text without padding and "#" a whole number, whatever type the BMC has used. A value that is neither is left out.
func pick(o object, pairs string) map[string]any {
	out := map[string]any{}
	for pair := range strings.FieldsSeq(pairs) {
		name, property, isText := strings.Cut(pair, "=")
		if !isText {
			name, property, _ = strings.Cut(pair, "#")
		}
		s := strings.TrimSpace(o.Text(property))
		if n, err := strconv.ParseFloat(s, 64); !isText && err == nil && n >= 0 && n <= maxWhole {
			out[name] = math.Round(n)
		} else if isText && s != "" {
			out[name] = s
		}
	}
	return out
}

func pickEach(all []object, pairs string) []any {
	out := []any{}
	for _, o := range all {
		out = append(out, pick(o, pairs))
	}
	return out
}

// Inspect reads the inventory (spec redfish-driver.md section 10). A part that cannot be read sets no property.
func Inspect(m Machine, bootMode func() (string, error)) (*node.Inspection, error) {
	s := &survey{Machine: m, processors: map[string]processors{}}
	x := newInspection()
	s.scoutChassis()
	s.scout(
		func(s *survey) { s.pciDevices(s.allChassis()) },
		func(s *survey) { s.inspectDisks(newInspection()) },
		func(s *survey) { s.inspectNeighbours(newInspection(), s.allChassis()) },
		func(s *survey) { s.inspectInterfaces(newInspection()) },
		func(s *survey) { s.gpusInFirmware() },
	)
	s.inspectSystem(x, bootMode)
	s.inspectProcessors(x)
	s.inspectDisks(x)
	if s.inspectInterfaces(x); s.lost != nil {
		return nil, s.lost
	}
	if s.inspectDevices(x); s.lost == nil {
		s.inspectDellSwitches(x)
	}
	x.Missing = s.gaps
	return x, nil
}

func newInspection() *node.Inspection {
	return &node.Inspection{Properties: map[string]any{}, Inventory: map[string]any{}, PluginData: map[string]any{}}
}

// processors are those of one system that are present.
type processors struct {
	system   object
	all      []object
	complete bool // nothing has failed
}

func (s *survey) processorsOf(system object) processors {
	link := system.Link("Processors")
	if known, ok := s.processors[link]; ok && link != "" {
		return known
	}
	failures := s.failures
	p := processors{system: system, all: slices.DeleteFunc(s.list("processors", link), object.IsAbsent)}
	p.complete = s.failures == failures
	s.processors[link] = p
	return p
}

func (p processors) cpus() []object {
	return slices.DeleteFunc(slices.Clone(p.all), func(o object) bool { return cmp.Or(o.Text("ProcessorType"), "CPU") != "CPU" })
}

func (p processors) architecture() string {
	return architecture(p.cpus(), p.system.Object("ProcessorSummary"))
}

// host returns the processors of the system that describes the CPUs and their memory: the machine's own, or else a baseboard's. If the own
// system has the CPUs, a baseboard's memory is that of its GPUs.
func (s *survey) host() processors {
	own := s.processorsOf(s.System())
	if own.architecture() != "" || !own.complete {
		return own
	}
	for _, board := range s.systems().baseboards {
		if p := s.processorsOf(board); p.architecture() != "" {
			return p
		}
	}
	return own
}

func (s *survey) inspectSystem(x *node.Inspection, bootMode func() (string, error)) {
	mb := memoryMB(s.System())
	if mb == 0 {
		mb = memoryMB(s.host().system)
	}
	if mb > 0 {
		x.Properties["memory_mb"], x.Inventory["memory"] = mb, map[string]any{"physical_mb": mb}
	} else {
		s.note("memory: the BMC shows no size")
	}
	p, vendor := s.identity(), pick(s.System(), "product_name=Model serial_number=SerialNumber manufacturer=Manufacturer system_uuid=UUID")
	maps.Copy(vendor, pick(object{"Model": p.Model, "Serial": p.Serial, "Vendor": p.Vendor}, "product_name=Model serial_number=Serial manufacturer=Vendor"))
	if s.Dell {
		maps.Copy(vendor, pick(s.System(), "serial_number=SKU")) // the service tag
	}
	if firmware := pick(s.System(), "version=BiosVersion"); len(firmware) > 0 {
		vendor["firmware"] = firmware
	}
	x.Inventory["system_vendor"] = vendor
	var mode string
	s.try("boot mode", func() (err error) { mode, err = bootMode(); return err })
	if mode != "" {
		x.Inventory["boot"] = map[string]any{"current_boot_mode": mode}
		x.Capabilities = map[string]string{"boot_mode": mode}
	}
}

func (s *survey) inspectProcessors(x *node.Inspection) {
	host := s.host()
	all, summary := host.cpus(), host.system.Object("ProcessorSummary")
	cpu, threads := pick(summary, "model_name=Model"), 0.0
	for _, p := range slices.Backward(all) { // the first one has the last word
		maps.Copy(cpu, pick(p, "model_name=Model"))
		if mhz, ok := pick(p, "mhz#MaxSpeedMHz")["mhz"]; ok {
			cpu["frequency"] = resource.Text(mhz)
		}
		n, _ := p.Number("TotalThreads")
		threads += min(max(n, 0), 1<<20)
	}
	if threads == 0 || !host.complete { // the sum of some processors is not the count
		threads, _ = summary.Number("LogicalProcessorCount")
	}
	if threads >= 1 && threads <= maxWhole {
		cpu["count"] = math.Round(threads)
	}
	if arch := host.architecture(); arch != "" {
		cpu["architecture"], x.Properties["cpu_arch"] = arch, arch
	} else {
		s.note("processors: the BMC shows no architecture")
	}
	if len(cpu) > 0 {
		x.Inventory["cpu"] = cpu
	}
}

// architecture returns the cpu_arch of a machine's processors; "" = unknown.
func architecture(all []object, summary object) string {
	models := summary.Text("Model")
	for _, p := range all {
		if arch := cmp.Or(architectures[p.Text("InstructionSet")], architectures["family "+p.Text("ProcessorArchitecture")]); arch != "" {
			return arch
		}
		models += " " + p.Text("Model")
	}
	switch arm, x86 := armModel.MatchString(models), x86Model.MatchString(models); {
	case arm == x86:
		return ""
	case arm:
		return "aarch64"
	default:
		return "x86_64"
	}
}

// disk describes a drive as the agent does. Without a known medium it has no "rotational".
func disk(drive object) map[string]any {
	d := pick(drive, "name=Name size#CapacityBytes model=Model serial=SerialNumber vendor=Manufacturer")
	rpm, _ := drive.Number("RotationSpeedRPM")
	if rotates, known := inventory.Rotates(drive.Text("MediaType")); known || rpm > 0 {
		d["rotational"] = rotates || !known
	}
	return d
}

// inspectDisks takes the smallest of each controller's first usable volume, or else drive, for the root disk. A local_gb of 0 means
// diskless, so it needs a running machine that shows controllers and nothing usable behind them.
func (s *survey) inspectDisks(x *node.Inspection) {
	var all []resource.Storage
	complete := s.try("disks", func() (err error) { all, err = s.Storage(s.System()); return err })
	for i := range all {
		all[i].Drives = slices.DeleteFunc(all[i].Drives, func(d object) bool { return virtualMedium.MatchString(d.Text("Model")) })
	}
	if !complete {
		markUnknown(x, inventory.PartDisks)
	}
	disks, controllers, root := []any{}, []any{}, int64(0)
	diskless := s.System().Text("PowerState") == "On" && slices.ContainsFunc(all, func(st resource.Storage) bool {
		return len(st.Drives)+len(st.Objects("StorageControllers")) > 0
	})
	for _, st := range all {
		var volumes []object
		if !s.try("volumes", func() (err error) { volumes, err = s.Members(st.Link("Volumes")); return err }) {
			complete = false // the size of a drive says nothing about a volume on it
		}
		candidates := slices.Concat(volumes, st.Drives)
		diskless = diskless && !slices.ContainsFunc(candidates, func(o object) bool { return o.Capacity() == 0 })
		usable := slices.DeleteFunc(candidates, func(o object) bool { return o.Capacity() < minRootDisk })
		if len(usable) > 0 && (root == 0 || usable[0].Capacity() < root) {
			root = usable[0].Capacity()
		}
		c := pick(st.Properties, "id=Id name=Name")
		c["storage_controllers"] = pickEach(st.Objects("StorageControllers"), "member_id=MemberId name=Name")
		c["drives"] = pickEach(st.Drives, "id=Id name=Name size#CapacityBytes media_type=MediaType protocol=Protocol model=Model serial_number=SerialNumber")
		for _, drive := range st.Drives {
			disks = append(disks, disk(drive))
		}
		controllers = append(controllers, c)
	}
	x.Inventory["disks"], x.Inventory["storage_controllers"] = disks, controllers
	switch {
	case !complete:
	case root > 0 || diskless:
		x.Properties["local_gb"] = float64(max(root/gibibyte-1, 0))
	case s.System().Text("PowerState") != "On":
		s.note("disks: the BMC shows none while the machine is off; switch it on and inspect again")
	default:
		s.note("disks: the BMC shows none with a size")
	}
	if len(disks) == 0 && !diskless {
		markUnknown(x, inventory.PartDisks)
	}
}

// markUnknown records that the machine may have more of a part than the inventory lists.
func markUnknown(x *node.Inspection, part inventory.Part) {
	if parts, _ := x.PluginData[inventory.UnknownKey].([]any); !slices.Contains(parts, any(string(part))) {
		x.PluginData[inventory.UnknownKey] = append(parts, string(part))
	}
}
