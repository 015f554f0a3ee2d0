// A franz-go client for compat/deployment/test-mode/sequences/run.ts. Its consumers have the same client id.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func client(options ...kgo.Opt) *kgo.Client {
	common := []kgo.Opt{
		kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.MetadataMinAge(50 * time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 50 * time.Millisecond }),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.FetchMaxWait(100 * time.Millisecond),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()),
	}
	created, err := kgo.NewClient(append(common, options...)...)
	check(err)
	return created
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func read(name string, options ...kgo.Opt) {
	consumer := client(options...)
	for {
		consumer.PollFetches(context.Background()).EachRecord(func(record *kgo.Record) {
			fmt.Println("got", name, string(record.Value))
		})
	}
}

func main() {
	plain, transactional := client(), client(kgo.TransactionalID("shop"))
	fmt.Println("ready classic assigned")
	go read("classic", kgo.ConsumerGroup("classic"), kgo.ConsumeTopics("orders"),
		kgo.HeartbeatInterval(100*time.Millisecond), kgo.AutoCommitInterval(100*time.Millisecond))
	first := kgo.NewOffset().At(0)
	go read("assigned", kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"orders": {0: first, 1: first}}))

	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		words := strings.Fields(input.Text())
		var records []*kgo.Record
		for index, value := range words[1:] {
			records = append(records, &kgo.Record{Topic: "orders", Partition: int32(index % 2), Value: []byte(value)})
		}
		if words[0] == "commit" {
			check(transactional.BeginTransaction())
			check(transactional.ProduceSync(context.Background(), records...).FirstErr())
			check(transactional.EndTransaction(context.Background(), kgo.TryCommit))
		} else {
			check(plain.ProduceSync(context.Background(), records...).FirstErr())
		}
		fmt.Println("done")
	}
}
