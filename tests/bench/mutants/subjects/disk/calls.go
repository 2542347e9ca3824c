package disk

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"log"
	"os"
)

func must(err error) {
	if err != nil {
		log.Fatalf("the disk failed: %v", err)
	}
}

func open(name string, flags int) *os.File {
	handle, err := os.OpenFile(name, flags, 0o644)
	must(err)
	return handle
}

func write(handle *os.File, data []byte) {
	_, err := handle.Write(data)
	must(err)
}

// contents returns nil if the file does not exist.
func contents(name string) []byte {
	data, err := os.ReadFile(name)
	if !os.IsNotExist(err) {
		must(err)
	}
	return data
}

func checksum(data []byte) string {
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(data))
}

// encode returns a line with a checksum of eight digits and the record.
func encode(record any) []byte {
	data, err := json.Marshal(record)
	must(err)
	return fmt.Appendf(nil, "%s%s\n", checksum(data), data)
}

// decode returns false if the line is damaged.
func decode(line []byte, record any) bool {
	return len(line) > 8 && string(line[:8]) == checksum(line[8:]) &&
		json.Unmarshal(line[8:], record) == nil
}
