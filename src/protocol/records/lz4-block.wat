;; Decodes one independent LZ4 block. `node tools/assemble-wasm.ts` turns this into lz4-block-code.ts.
;; Copies have a fixed width, so they read and write up to 64 bytes behind their end. The caller leaves room for that.
(module
  (memory (export "memory") 33 33)

  ;; Decodes [at, end) to [0, limit), counted from 2048. Returns the size of the output, or -1 if the block is too large or
  ;; breaks any rule.
  (func (export "decode") (param $at i32) (param $end i32) (param $limit i32) (param $matchAtMax i32) (result i32)
    (local $to i32) (local $token i32) (local $length i32) (local $byte i32) (local $distance i32) (local $copied i32)
    (local $matchAt i32) (local $matchEnd i32)
    (block $done
      (loop $sequence
        (br_if $done (i32.ge_u (local.get $at) (local.get $end)))
        (local.set $token (i32.load8_u (local.get $at)))
        (local.set $at (i32.add (local.get $at) (i32.const 1)))

        ;; Literals.
        (local.set $length (i32.shr_u (local.get $token) (i32.const 4)))
        (if (i32.eq (local.get $length) (i32.const 15))
          (then (loop $more
            (if (i32.ge_u (local.get $at) (local.get $end)) (then (return (i32.const -1))))
            (local.set $byte (i32.load8_u (local.get $at)))
            (local.set $at (i32.add (local.get $at) (i32.const 1)))
            (local.set $length (i32.add (local.get $length) (local.get $byte)))
            (br_if $more (i32.eq (local.get $byte) (i32.const 255))))))
        (if (i32.gt_u (local.get $length) (i32.sub (local.get $end) (local.get $at))) (then (return (i32.const -1))))
        (if (i32.gt_u (local.get $length) (i32.sub (local.get $limit) (local.get $to))) (then (return (i32.const -1))))
        (v128.store offset=2048 (local.get $to) (v128.load (local.get $at)))
        (v128.store offset=2064 (local.get $to) (v128.load offset=16 (local.get $at)))
        (if (i32.gt_u (local.get $length) (i32.const 32))
          (then
            (local.set $copied (i32.const 32))
            (loop $copy
              (v128.store offset=2048 (i32.add (local.get $to) (local.get $copied)) (v128.load (i32.add (local.get $at) (local.get $copied))))
              (local.set $copied (i32.add (local.get $copied) (i32.const 16)))
              (br_if $copy (i32.lt_u (local.get $copied) (local.get $length))))))
        (local.set $at (i32.add (local.get $at) (local.get $length)))
        (local.set $to (i32.add (local.get $to) (local.get $length)))
        ;; The last sequence has only literals.
        (br_if $done (i32.eq (local.get $at) (local.get $end)))

        ;; The match.
        (if (i32.lt_u (i32.sub (local.get $end) (local.get $at)) (i32.const 2)) (then (return (i32.const -1))))
        (local.set $distance (i32.load16_u (local.get $at)))
        (local.set $at (i32.add (local.get $at) (i32.const 2)))
        (local.set $length (i32.add (i32.and (local.get $token) (i32.const 15)) (i32.const 4)))
        (if (i32.eq (local.get $length) (i32.const 19))
          (then (loop $more
            (if (i32.ge_u (local.get $at) (local.get $end)) (then (return (i32.const -1))))
            (local.set $byte (i32.load8_u (local.get $at)))
            (local.set $at (i32.add (local.get $at) (i32.const 1)))
            (local.set $length (i32.add (local.get $length) (local.get $byte)))
            (br_if $more (i32.eq (local.get $byte) (i32.const 255))))))
        ;; A distance of 0 wraps around.
        (if (i32.ge_u (i32.sub (local.get $distance) (i32.const 1)) (local.get $to)) (then (return (i32.const -1))))
        (if (i32.gt_u (local.get $length) (i32.sub (local.get $limit) (local.get $to))) (then (return (i32.const -1))))
        (local.set $matchAt (local.get $to))
        (local.set $matchEnd (i32.add (local.get $to) (local.get $length)))
        ;; A match may be longer than its distance. Each of these copies doubles the distance to the same bytes.
        (block $far
          (loop $near
            (br_if $far (i32.ge_u (local.get $distance) (i32.const 16)))
            (v128.store offset=2048 (local.get $to) (v128.load offset=2048 (i32.sub (local.get $to) (local.get $distance))))
            (local.set $to (i32.add (local.get $to) (local.get $distance)))
            (local.set $distance (i32.shl (local.get $distance) (i32.const 1)))
            (br $near)))
        (loop $copy
          (v128.store offset=2048 (local.get $to) (v128.load offset=2048 (i32.sub (local.get $to) (local.get $distance))))
          (v128.store offset=2064 (local.get $to) (v128.load offset=2064 (i32.sub (local.get $to) (local.get $distance))))
          (local.set $to (i32.add (local.get $to) (i32.const 32)))
          (br_if $copy (i32.lt_u (local.get $to) (local.get $matchEnd))))
        (local.set $to (local.get $matchEnd))
        (br $sequence)))

    ;; The format's rules for the end of a block. Both locals are 0 without a match.
    (if (i32.gt_u (local.get $matchAt) (local.get $matchAtMax)) (then (return (i32.const -1))))
    (if (i32.lt_u (i32.sub (local.get $to) (local.get $matchEnd)) (i32.const 5)) (then (return (i32.const -1))))
    (local.get $to)))
