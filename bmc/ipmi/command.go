// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"errors"
	"fmt"

	"github.com/bougou/go-ipmi/pkg/types"

	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/text/prose"
)

// errMalformed marks answers that no BMC should give.
var errMalformed = errors.New("the BMC sent invalid sensor data")

// answerSizes has the least number of bytes that each command's answer must have. Where BMCs leave out trailing fields that go-ipmi
// insists on, padTo is the length that it wants (ADR 7).
var answerSizes = map[types.Command]struct{ least, padTo int }{
	types.CommandGetDeviceID:             {least: 11},
	types.CommandGetChassisStatus:        {least: 1, padTo: 3},
	types.CommandGetSystemBootOptions:    {least: 4, padTo: 7},
	types.CommandGetSELInfo:              {least: 3, padTo: 14},
	types.CommandReserveSEL:              {least: 2},
	types.CommandGetSELEntry:             {least: 2},
	types.CommandClearSEL:                {least: 1},
	types.CommandGetSDRRepoInfo:          {least: 14},
	types.CommandReserveSDRRepo:          {least: 2},
	types.CommandGetSDR:                  {least: 2},
	types.CommandGetDeviceSDRInfo:        {least: 2, padTo: 6},
	types.CommandReserveDeviceSDRRepo:    {least: 2},
	types.CommandGetDeviceSDR:            {least: 2},
	types.CommandGetSensorReading:        {least: 2},
	types.CommandGetSensorReadingFactors: {least: 7},
}

// response is the part of go-ipmi's response types that decodes an answer.
type response interface{ Unpack(data []byte) error }

// unpack is the only way from a BMC's bytes into go-ipmi. A short or malformed answer is errMalformed, also when it makes the
// library panic.
func unpack(cmd types.Command, data []byte, into response) (err error) {
	size := answerSizes[cmd]
	if len(data) < size.least {
		return fmt.Errorf("%w: %s has %s: wanted %d", errMalformed, cmd.Name, prose.Count(len(data), "byte"), size.least)
	}
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%w: %s cannot be decoded: %v", errMalformed, cmd.Name, p)
		}
	}()
	padded := make([]byte, max(len(data), size.padTo))
	copy(padded, data)
	if err := into.Unpack(padded); err != nil {
		return fmt.Errorf("%w: %s: %w", errMalformed, cmd.Name, err)
	}
	return nil
}

// encode turns a request of go-ipmi into one for the engine.
func encode(req types.Request) rmcp.Request {
	return rmcp.Request{NetFn: byte(req.Command().NetFn), Cmd: req.Command().ID, Data: req.Pack()}
}

// shortened is a request without its last byte, which is optional and which go-ipmi always sends. Older BMCs refuse that byte.
type shortened struct{ types.Request }

// Pack returns the request's data without the last byte.
func (s shortened) Pack() []byte {
	data := s.Request.Pack()
	return data[:len(data)-1]
}

// asker sends one command and returns the answer's data without the completion code.
type asker func(rmcp.Request) ([]byte, error)

// call sends a request and decodes its answer.
func (ask asker) call(req types.Request, into response) error {
	data, err := ask(encode(req))
	if err != nil {
		return err
	}
	return unpack(req.Command(), data, into)
}
