// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machines

import (
	"fmt"
	"strings"
)

// cpuFlags, offloads and attributes are names that Linux, ethtool and smartctl report.
const (
	cpuFlags = `fpu vme de pse tsc msr pae mce cx8 apic sep mtrr pge mca cmov pat pse36 clflush dts acpi mmx fxsr sse sse2 ss ht tm pbe syscall nx
		pdpe1gb rdtscp lm constant_tsc art arch_perfmon pebs bts rep_good nopl xtopology nonstop_tsc cpuid aperfmperf pni pclmulqdq dtes64 monitor
		ds_cpl vmx smx est tm2 ssse3 sdbg fma cx16 xtpr pdcm pcid dca sse4_1 sse4_2 x2apic movbe popcnt tsc_deadline_timer aes xsave avx f16c rdrand
		lahf_lm abm 3dnowprefetch cpuid_fault epb cat_l3 invpcid_single ssbd mba ibrs ibpb stibp ibrs_enhanced tpr_shadow vnmi flexpriority ept vpid
		ept_ad fsgsbase tsc_adjust bmi1 avx2 smep bmi2 erms invpcid cqm rdt_a avx512f avx512dq rdseed adx smap avx512ifma clflushopt clwb avx512cd
		sha_ni avx512bw avx512vl xsaveopt xsavec xgetbv1 xsaves cqm_llc cqm_occup_llc cqm_mbm_total cqm_mbm_local split_lock_detect wbnoinvd dtherm
		ida arat pln pts avx512vbmi umip pku ospke avx512_vbmi2 gfni vaes vpclmulqdq avx512_vnni avx512_bitalg tme avx512_vpopcntdq la57 rdpid fsrm
		md_clear pconfig flush_l1d arch_capabilities`
	offloads = `rx-checksumming tx-checksumming tx-checksum-ipv4 tx-checksum-ip-generic tx-checksum-ipv6 tx-checksum-fcoe-crc tx-checksum-sctp
		scatter-gather tx-scatter-gather-fraglist tcp-segmentation-offload tx-tcp-ecn-segmentation tx-tcp-mangleid-segmentation tx-tcp6-segmentation
		generic-segmentation-offload generic-receive-offload large-receive-offload rx-vlan-offload tx-vlan-offload ntuple-filters receive-hashing
		highdma rx-vlan-filter vlan-challenged tx-lockless netns-local tx-gso-robust tx-fcoe-segmentation tx-gre-segmentation tx-gre-csum-segmentation
		tx-ipxip4-segmentation tx-udp_tnl-segmentation tx-gso-partial tx-sctp-segmentation tx-esp-segmentation fcoe-mtu tx-nocache-copy loopback
		rx-fcs rx-all tx-vlan-stag-hw-insert rx-vlan-stag-filter l2-fwd-offload hw-tc-offload esp-hw-offload rx-udp_tunnel-port-offload
		tls-hw-tx-offload tls-hw-record rx-gro-hw rx-gro-list macsec-hw-offload`
	attributes = `Reallocated_Sector_Ct(5) Power_On_Hours(9) Power_Cycle_Count(12) Wear_Leveling_Count(177) Used_Rsvd_Blk_Cnt_Tot(179)
		Program_Fail_Cnt_Total(181) Runtime_Bad_Block(183) Temperature_Celsius(194) Hardware_ECC_Recovered(195) Total_LBAs_Written(241)
		Total_LBAs_Read(242)`
)

// extra is the data of the collector extra-hardware, with its benchmarks.
func (m machine) extra(serial string, drives []any) object {
	cpu, memory, disk, network := object{}, object{}, object{}, object{}
	for i := range sockets {
		cpu[fmt.Sprint("physical_", i)] = object{
			"vendor": "Example", "product": cpuModel, "cores": float64(cores), "threads": float64(2 * cores), "family": 6.0, "model": 106.0, "stepping": 6.0,
			"l1d cache": "3 MiB", "l2 cache": "80 MiB", "l3 cache": "96 MiB", "current_Mhz": 800 + m.count(2400), "flags": strings.Join(strings.Fields(cpuFlags), " "),
		}
	}
	for i := range 2 * sockets * cores {
		cpu[fmt.Sprint("logical_", i)] = object{"bogomips": 4000 + m.count(3000)/100, "loops_per_sec": 900 + m.count(400), "bandwidth_4K": 9000 + m.count(4000), "bandwidth_1G": 5000 + m.count(4000)}
	}
	for i := range dimms {
		memory[fmt.Sprint("bank:", i)] = object{
			"size": 34359738368.0, "clock": 3200000000.0, "description": "DIMM DDR4 Registered 3200 MHz (0.3 ns)", "serial": strings.ToUpper(m.hex(4)), "slot": dimmSlot(i),
		}
	}
	for i, drive := range drives {
		disk[diskName(i)] = m.smart(drive.(object))
	}
	for port := range Ports {
		network[cardName(port)] = m.offloads(port)
	}
	return object{
		"cpu": cpu, "memory": memory, "disk": disk, "network": network, "ipmi": m.sensors(),
		"system": object{
			"product":     object{"name": product, "vendor": vendor, "serial": serial, "uuid": m.uuid()},
			"motherboard": object{"name": "0PJ80M", "version": "A05", "serial": "." + serial + "." + m.serial(14) + "."},
			"kernel":      object{"arch": "x86_64", "version": "6.12.0-55.el10.x86_64", "cmdline": "nofb nomodeset ipa-collect-lldp=1 BOOTIF=" + MAC(m.index, 0) + " ipa-global-request-id=req-" + m.uuid()},
		},
	}
}

func (m machine) smart(drive object) object {
	out := object{
		"size": 3840.0, "model": diskModel, "rev": "JXTC", "scheduler": "mq-deadline", "nr_requests": 256.0, "SMART/serial_number": drive["serial"],
		"wwn-id": fmt.Sprint("wwn-", drive["wwn"]), "scsi-id": "scsi-3" + m.hex(8),
	}
	for _, mode := range []string{"standalone", "simultaneous"} {
		out[mode+"_read_1M_KBps"], out[mode+"_randread_4k_KBps"], out[mode+"_randread_4k_IOps"] = 400_000+m.count(150_000), 200_000+m.count(190_000), 50_000+m.count(47_000)
	}
	for i, name := range strings.Fields(attributes) {
		out["SMART/"+name+"/value"], out["SMART/"+name+"/worst"] = 100-m.count(12), 100-m.count(40)
		out["SMART/"+name+"/raw"] = m.count(1 << (10 + 2*i))
	}
	return out
}

func (m machine) offloads(port int) object {
	model := newMachine(0, "offloads")
	out := object{
		"serial": MAC(m.index, port), "vendor": "Example Networks", "product": "EX2892 Family [Dual Port 100GbE]", "firmware": "22.39.1002 (EXA0000000027)",
		"link": "yes", "driver": "mlx5_core", "duplex": "full", "speed": "100Gbit/s", "latency": 0.0, "autonegotiation": "on", "ipv4": m.address(10 * (port + 1)),
	}
	for name := range strings.FieldsSeq(offloads) {
		out[name] = model.oneOf("on", "off", "off [fixed]", "off [fixed]", "on [fixed]")
	}
	return out
}

func (m machine) sensors() object {
	out := object{}
	for i := range 12 {
		out[fmt.Sprintf("Fan%d%c", i/2+1, 'A'+i%2)] = object{"value": 4000 + m.count(6000), "unit": "RPM"}
		out[fmt.Sprint("Temp ", i+1)] = object{"value": 20 + m.count(50), "unit": "degrees C"}
		out[fmt.Sprint("Voltage ", i+1)] = object{"value": m.count(13000) / 1000, "unit": "Volts"}
	}
	return out
}
