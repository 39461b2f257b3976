// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"

	"github.com/bougou/go-ipmi/pkg/types"
	"github.com/stretchr/testify/require"

	"ferrite/bmc/bmctest"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
)

// exchange is a command of ours with its bytes, written down from the IPMI specification.
type exchange struct {
	cmd     types.Command
	request string // in hexadecimal: network function, command, data; "" = run gets only the answer
	answer  string // a complete one
	least   int    // bytes of it that are needed
	want    string // what run returns for the complete answer and for every part of it that has least bytes
	short   string // a part of what run returns for a shorter one
	run     func(*testing.T, asker) any
}

func answerOnly[T any](parse func([]byte) T) func(*testing.T, asker) any {
	return func(_ *testing.T, ask asker) any { data, _ := ask(rmcp.Request{}); return parse(data) }
}

func runSEL(_ *testing.T, ask asker) any {
	all, missing, err := readEvents(ask, 0)
	return fmt.Sprint(len(all), missing, err)
}

func runClear(t *testing.T, ask asker) any {
	return clearEvents(t.Context(), bmctest.Permit{}, func(*engine.Call) asker { return ask })
}

func runPlace(_ *testing.T, ask asker) any {
	place, stamp, err := sdrPlace(ask)
	return fmt.Sprint(place, stamp.records, err)
}

func runHeader(source sdrSource) func(*testing.T, asker) any {
	return func(_ *testing.T, ask asker) any {
		next, record, err := (&sdrReader{source: source, ask: ask, chunk: firstChunk}).whole(0x0102, false)
		return fmt.Sprintf("%04x %x %v", next, record, err)
	}
}

func runSensor(linear types.LinearizationFunc) func(*testing.T, asker) any {
	return func(_ *testing.T, ask asker) any {
		s := sensor{full: true, owner: rmcp.BMCAddress, lun: 1, number: 9, reading: eventThreshold}
		s.linear, s.M = linear, 1
		x, _ := readSensor(&s, ask)
		return fmt.Sprint(x.Known, x.Value, " ", x.Reason)
	}
}

// withoutRepository makes a BMC refuse Get SDR Repository Info.
func withoutRepository(t *testing.T, ask asker) any {
	return runPlace(t, func(q rmcp.Request) ([]byte, error) {
		if q.NetFn == rmcp.NetStorage {
			return nil, rmcp.CodeError(0xc1)
		}
		return ask(q)
	})
}

var exchanges = []exchange{
	{types.CommandGetDeviceID, "", "2001020302bfa202003412", 11, "dell inc", "", answerOnly(vendor)},
	{types.CommandGetChassisStatus, "", "21104000", 1, "power on", "error", answerOnly(parsePower)},
	{types.CommandGetSystemBootOptions, "", "0105e004000000", 4, "{pxe true true}", "{ false false}", answerOnly(parseBoot)},
	{types.CommandGetSELInfo, "0a40", "5100000010000000600000006002", 3, "0 [] <nil>", "1 [] <nil>", runSEL},
	{types.CommandGetSELEntry, "0a430000000000ff", "ffff01000200000060200004010101593053", 18, "1 [] <nil>", "sent invalid sensor data", runSEL},
	{types.CommandReserveSEL, "0a42", "3412", 2, "<nil>", "Reserve SEL has", runClear},
	{types.CommandClearSEL, "0a473412434c52aa", "01", 0, "<nil>", "", runClear},
	{types.CommandGetSDRRepoInfo, "0a20", "5103010010000000600000006002", 14, "0 259 <nil>", "Get SDR Repository Info has", runPlace},
	{types.CommandGetDeviceSDRInfo, "0420", "038100000060", 2, "1 0 <nil>", "Get Device SDR Info has", withoutRepository},
	{types.CommandReserveSDRRepo, "0a22", "3412", 2, "0103 0201511103 <nil>", "sent invalid sensor data", runHeader(sdrRepository)},
	{types.CommandGetSDR, "0a23341202010005", "03010201511103", 7, "0103 0201511103 <nil>", "sent invalid sensor data", runHeader(sdrRepository)},
	{types.CommandReserveDeviceSDRRepo, "0422", "3412", 2, "0103 0201511103 <nil>", "sent invalid sensor data", runHeader(sdrDevice)},
	{types.CommandGetDeviceSDR, "0421341202010005", "03010201511103", 7, "0103 0201511103 <nil>", "sent invalid sensor data", runHeader(sdrDevice)},
	{types.CommandGetSensorReading, "442d09", "07c0c080", 2, "true 7 ", "wanted at least 2", runSensor(0)},
	{types.CommandGetSensorReadingFactors, "44230907", "ff030000000000", 7, "true 21 ", "wanted 7", runSensor(types.LinearizationFunc_NonLinear)},
}

// with runs the exchange with the given answer to its command. Other commands get their complete answers.
func (x exchange) with(t *testing.T, answer []byte) (result string, requests []string) {
	return fmt.Sprint(x.run(t, func(q rmcp.Request) ([]byte, error) {
		key := types.Command{NetFn: types.NetFn(q.NetFn & 0x3f), ID: q.Cmd}.Key()
		if key == x.cmd.Key() || x.request == "" {
			requests = append(requests, raws([]rmcp.Request{q}))
			return bytes.Clone(answer), nil
		}
		for _, other := range exchanges {
			if other.cmd.Key() == key && other.cmd != types.CommandGetSELInfo { // The log's size stays unknown.
				return hex.DecodeString(other.answer)
			}
		}
		return nil, rmcp.CodeError(0xc1)
	})), requests
}

func TestEveryCommandWithEveryTruncationOfItsAnswer(t *testing.T) {
	require.Len(t, exchanges, len(answerSizes))
	for _, x := range exchanges {
		t.Run(x.cmd.Name, func(t *testing.T) {
			require.Contains(t, answerSizes, x.cmd)
			full, err := hex.DecodeString(x.answer)
			require.NoError(t, err)
			for n := range len(full) + 1 {
				got, requests := x.with(t, full[:n])
				if x.request != "" {
					require.Equal(t, x.request, requests[0])
				}
				if n >= x.least {
					require.Equal(t, x.want, got, "%d bytes", n)
				} else {
					require.NotEqual(t, x.want, got, "%d bytes", n)
					require.Contains(t, got, x.short, "%d bytes", n)
					require.NotContains(t, got, " 1 bytes")
				}
			}
		})
	}
}

func TestEveryCommandWithRandomAnswers(t *testing.T) {
	for _, x := range exchanges {
		t.Run(x.cmd.Name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { // An erasure that never ends takes half a minute.
				source := rand.NewChaCha8([32]byte{x.cmd.ID})
				for i := range 500 {
					answer := make([]byte, i%25)
					source.Read(answer)
					got, requests := x.with(t, answer)
					require.NotContains(t, got, "cannot be decoded", "%x makes go-ipmi panic", answer)
					require.LessOrEqual(t, len(requests), int(eraseTime/eraseLook)+2, "%x", answer)
				}
			})
		})
	}
}

func TestClearingAsksForProgressWithoutErasingAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		got, requests := exchange{cmd: types.CommandClearSEL, request: "any", run: runClear}.with(t, []byte{0})
		require.Contains(t, got, "it still erases its log")
		require.Equal(t, "0a473412434c52aa", requests[0])
		for _, request := range requests[1:] {
			require.Equal(t, "0a473412434c5200", request)
		}
	})
}

type unpackFunc func([]byte) error

func (f unpackFunc) Unpack(data []byte) error { return f(data) }

func TestUnpackTurnsFailuresOfTheLibraryIntoErrors(t *testing.T) {
	for name, res := range map[string]unpackFunc{
		"an error": func([]byte) error { return errors.New("bad") },
		"a panic":  func(data []byte) error { return fmt.Errorf("%d", data[9]) },
	} {
		err := unpack(types.CommandGetSDR, []byte{1, 2}, res)
		require.ErrorIs(t, err, errMalformed, name)
		require.ErrorContains(t, err, "Get SDR", name)
	}
}

func TestTheStampChangesWithTheRecords(t *testing.T) {
	stampOf := func(info []byte) sdrStamp {
		_, stamp, err := sdrPlace(func(rmcp.Request) ([]byte, error) { return info, nil })
		require.NoError(t, err)
		return stamp
	}
	for i := range 14 {
		info := make([]byte, 14)
		info[i] = 1
		countOrTime := i == 1 || i == 2 || i >= 5 && i <= 12
		require.Equal(t, countOrTime, stampOf(info) != stampOf(make([]byte, 14)), "byte %d", i)
	}
}
