// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf16"

	"github.com/bougou/go-ipmi/pkg/command/app"
	"github.com/bougou/go-ipmi/pkg/command/storage"
	"github.com/bougou/go-ipmi/pkg/types"

	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/placeholder"
)

const (
	nameplateTime     = 20 * time.Second
	nameplateTimeInOp = 2 * time.Second // a verification succeeds without it, so it does not wait for a slow FRU

	fruUnit  = 8  // bytes; of offsets and lengths, and the smallest read
	fruChunk = 32 // bytes in the first read; a BMC may want fewer

	fruPlainText = 3  // type code of a text in its area's language
	fruEnglish   = 25 // language code, beside 0
)

var errDamagedFRU = errors.New("its content is empty or damaged")

// Nameplate reads the device ID and FRU 0. A FRU that cannot be read is no error: Missing says why.
func (d driver) Nameplate(ctx context.Context, n *node.Node) (*node.Nameplate, error) {
	ctx, cancel := withNameplateTime(ctx, n.Intent != nil)
	defer cancel()

	const name = "fru print"
	k, err := d.key(ctx, n, name)
	if err != nil {
		return nil, err
	}
	spare := 0
	ask := asker(func(q rmcp.Request) ([]byte, error) {
		return d.do(ctx, n, name, k, &engine.Call{Look: true, Spare: &spare, Request: q, Known: n.Refused, By: requester(ctx, n)})
	})
	data, err := ask(encode(&app.GetDeviceIDRequest{}))
	if err != nil {
		return nil, err
	}
	p, err := readFRU(chunkFor(n, fruChunk), ask)
	if errors.Is(err, errMalformed) {
		err = errDamagedFRU
	}
	if err != nil {
		p = node.Nameplate{Board: true, Missing: "the FRU could not be read: " + err.Error()}
	}
	var id app.GetDeviceIDResponse
	if unpack(types.CommandGetDeviceID, data, &id) == nil {
		p.BMCVersion = fmt.Sprintf("%d.%02x", id.MajorFirmwareRevision, data[3]) // as ipmitool prints it: not all BMCs keep to BCD
	}
	p.Vendor = cmp.Or(p.Vendor, vendor(data))
	return &p, nil
}

func withNameplateTime(ctx context.Context, verifies bool) (context.Context, context.CancelFunc) {
	limit := nameplateTime
	if verifies {
		limit = nameplateTimeInOp
	}
	return context.WithTimeoutCause(ctx, limit, fmt.Errorf("no answer within %s", limit))
}

// fruReader reads parts of FRU 0 (IPMI v2.0, section 34).
type fruReader struct {
	ask         asker
	size, chunk int // bytes
	shift       int // 1 if the device counts in words
}

// readFRU reads the product area, and the board area for what that lacks. Each read is a round trip, so the rest stays unread.
func readFRU(chunk int, ask asker) (p node.Nameplate, _ error) {
	var info storage.GetFRUInventoryAreaInfoResponse
	if err := ask.call(&storage.GetFRUInventoryAreaInfoRequest{}, &info); err != nil {
		return p, err
	}
	r := &fruReader{ask: ask, size: int(info.AreaSizeBytes), chunk: chunk}
	if info.DeviceAccessedByWords {
		r.shift = 1
	}
	var header types.FRUCommonHeader
	data, err := r.read(0, fruUnit)
	if err = cmp.Or(err, unpackFRU(data, &header)); err != nil {
		return p, err
	}
	var product types.FRUProductInfoArea
	switch err = r.area(header.ProductOffset8B, &product); {
	case err == nil:
		p.Vendor = fruText(product.LanguageCode, product.ManufacturerTypeLength, product.Manufacturer)
		p.Model = cmp.Or(fruText(product.LanguageCode, product.NameTypeLength, product.Name), fruText(product.LanguageCode, product.PartModelTypeLength, product.PartModel))
		p.Serial = fruText(product.LanguageCode, product.SerialNumberTypeLength, product.SerialNumber)
	case !errors.Is(err, errDamagedFRU):
		return p, err
	}
	if p.Vendor != "" && p.Model != "" && p.Serial != "" {
		return p, nil
	}
	var board types.FRUBoardInfoArea
	if err = r.area(header.BoardOffset8B, &board); err == nil {
		p.Board = p.Model == "" || p.Serial == ""
		p.Vendor = cmp.Or(p.Vendor, fruText(board.LanguageCode, board.ManufacturerTypeLength, board.Manufacturer))
		p.Model = cmp.Or(p.Model, fruText(board.LanguageCode, board.ProductNameTypeLength, board.ProductName), fruText(board.LanguageCode, board.PartNumberTypeLength, board.PartNumber))
		p.Serial = cmp.Or(p.Serial, fruText(board.LanguageCode, board.SerialNumberTypeLength, board.SerialNumber))
	}
	if p.Model+p.Serial == "" {
		return p, cmp.Or(err, errDamagedFRU)
	}
	return p, nil
}

// area reads the area at an offset of the header.
func (r *fruReader) area(offset uint8, into response) error {
	start := int(offset) * fruUnit
	if start == 0 || start+fruUnit > r.size {
		return errDamagedFRU
	}
	data, err := r.read(start, min(r.chunk, r.size-start)/fruUnit*fruUnit)
	if err != nil {
		return err
	}
	length := int(data[1]) * fruUnit
	rest, err := r.read(start+len(data), length-len(data))
	if err != nil {
		return err
	}
	return unpackFRU(append(data, rest...)[:length], into)
}

func (r *fruReader) read(offset, count int) (data []byte, _ error) {
	if offset+count > r.size {
		return nil, errDamagedFRU
	}
	for len(data) < count {
		var part storage.ReadFRUDataResponse
		want := min(r.chunk, count-len(data))
		err := r.ask.call(&storage.ReadFRUDataRequest{ReadOffset: uint16((offset + len(data)) >> r.shift), ReadCount: uint8(want >> r.shift)}, &part)
		code, _ := errors.AsType[rmcp.Completion](err)
		switch got := min(want, len(part.Data), int(part.CountReturned)<<r.shift); {
		case storage.ReadFRUDataLength2Big(types.CompletionCode(code)) && r.chunk > fruUnit:
			r.chunk /= 2
		case err != nil:
			return nil, err
		case got == 0:
			return nil, errDamagedFRU
		default:
			data = append(data, part.Data[:got]...)
		}
	}
	return data, nil
}

// unpackFRU decodes the header or an area. go-ipmi does not verify an area's checksum, and a wrong serial number is worse than none.
func unpackFRU(data []byte, into response) error {
	var sum byte
	for _, b := range data {
		sum += b
	}
	if len(data) == 0 || data[0]&0x0f != types.FRUFormatVersion || sum != 0 || unpack(types.CommandReadFRUData, data, into) != nil {
		return errDamagedFRU
	}
	return nil
}

// fruText decodes a field as ipmitool does, except for Unicode. go-ipmi swaps the digits of BCD.
func fruText(language uint8, form types.TypeLength, raw []byte) string {
	if form.TypeCode() == 0 {
		return placeholder.Drop(hex.EncodeToString(raw))
	}
	if form.TypeCode() == fruPlainText && isUnicode(language, raw) {
		units := make([]uint16, len(raw)/2)
		for i := range units {
			units[i] = binary.LittleEndian.Uint16(raw[2*i:])
		}
		text, _, _ := strings.Cut(string(utf16.Decode(units)), "\x00")
		return placeholder.Drop(prose.Printable(text))
	}
	return placeholder.Drop(decodeText(form.TypeCode(), len(raw), raw))
}

// isUnicode reports whether a text has two bytes a character, as in all languages but English (FRU specification, section 13). Serial
// numbers are English in any area, and some makers set a language and write ASCII, so a text that reads as ASCII is taken for that.
func isUnicode(language uint8, raw []byte) bool {
	if english := language == 0 || language == fruEnglish; english || len(raw)%2 != 0 {
		return false
	}
	return slices.ContainsFunc(bytes.TrimRight(raw, "\x00"), func(b byte) bool { return b < ' ' || b > '~' })
}
