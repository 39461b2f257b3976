// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"fmt"
	"maps"
)

// addDetail adds properties that real BMCs send and no flow reads. Real systems take 4 to 28 KB, and a client that reads one
// whole pays for all of it. Ours is at the lower end.
func (c *call) addDetail(system object) {
	service := func(port int) object { return object{"ServiceEnabled": true, "Port": port} }
	maps.Copy(system, object{
		"@odata.context": root + "/$metadata#ComputerSystem.ComputerSystem",
		"Description":    "A simulated rack server with two sockets", "AssetTag": "", "HostName": fmt.Sprintf("sim%d", c.index),
		"PartNumber": "SIM-2S-1U", "SubModel": "1U", "HostingRoles": []string{"ApplicationServer"},
		"PowerRestorePolicy": "LastState", "PowerOnDelaySeconds": 0, "PowerOffDelaySeconds": 0, "PowerCycleDelaySeconds": 5,
		"HostWatchdogTimer":  object{"FunctionEnabled": false, "TimeoutAction": "None", "WarningAction": "None", "Status": object{"State": "Disabled"}},
		"TrustedModules":     []object{{"FirmwareVersion": "7.2.2.0", "InterfaceType": "TPM2_0", "Status": status("OK")}},
		"GraphicalConsole":   object{"ConnectTypesSupported": []string{"KVMIP"}, "MaxConcurrentSessions": 6, "ServiceEnabled": true},
		"SerialConsole":      object{"MaxConcurrentSessions": 1, "IPMI": service(623), "SSH": c.sshService()},
		"VirtualMediaConfig": service(443),
	})
	oem := object{"@odata.type": "#SimulatedSystem.v1_0_0.SimulatedSystem", "MaxDIMMSlots": 32, "MaxPCIeSlots": 3, "PlatformGUID": c.uuid(1)}
	for _, part := range []string{
		"Battery", "Cable", "Cooling", "Current", "Fan", "Intrusion", "License", "Memory", "Network", "PowerSupply", "Processor", "Storage",
		"Temperature", "Voltage",
	} {
		oem[part+"RollupStatus"] = "OK"
	}
	var order []string
	for i := range 8 {
		order = append(order, fmt.Sprintf("PciRoot(0x0)/Pci(0x1C,0x%d)/Pci(0x0,0x0)/IPv4(0.0.0.0)", i))
	}
	oem["UefiDevicePaths"] = order
	system["Oem"] = object{"Simulated": oem}
	related, _ := system["Links"].(object)
	related["CooledBy"], related["PoweredBy"] = links(c.chassis+"/Thermal#/Fans/0"), links(c.chassis+"/Power#/PowerSupplies/0")
}
