// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package eventlog

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc/redfish/resource"
)

func TestAnEntryWithoutASeverityIsRated(t *testing.T) {
	memory := func(data string) string {
		return `"SensorType":"Memory","Oem":{"Supermicro":{"RawEventData":` +
			`{"EventDirAndType":"0x6F","SensorType":"0x0C","EventData1":"` + data + `"}}}`
	}
	for want, entries := range map[rating][]string{
		uncorrectable: {
			memory("0xA1"),
			memory("0xA0") + `,"Message":"Uncorrectable ECC"`,
			`"Severity":null,"Message":"Non-correctable error in DIMM 3"`,
			`"Severity":"Unknown","MessageId":"OpenBMC.0.1.MemoryECCUncorrectable"`,
		},
		failed:     {`"Message":"CPU 1 IERR"`, `"Severity":"Fatal"`},
		manyErrors: {memory("0x05"), `"Message":"Correctable ECC logging limit reached"`},
		impaired:   {`"Message":"Uncorrectable non-fatal PCIe error"`, `"Message":"PSU 2 failure"`},
		unclear:    {`"SensorType":"Memory","Message":"Code 77"`, memory("bad")},
		{}: {
			memory("0xA0"),
			memory("0xA1") + `,"EntryCode":"Deassert"`,
			memory("0xA1") + `,"Severity":"OK"`,
			`"SensorType":"Memory","Message":"Correctable ECC error"`,
			`"SensorType":"Processor","Message":"Presence detected"`,
			`"Message":"Memory test: no uncorrectable errors"`,
			`"Message":"Memory settings have their defaults"`,
			`"Message":"A license was activated"`,
		},
	} {
		for _, entry := range entries {
			o, err := resource.Parse([]byte("{" + entry + "}"))
			require.NoError(t, err)
			assert.Equal(t, want, rate(o), entry)
		}
	}
}
