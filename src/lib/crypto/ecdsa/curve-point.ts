// Sizes of NIST's curves (SP 800-186 §3.2.1), and their points.
import type { CurveName } from "../asymmetric-key.ts";
import { bigOf } from "../modular.ts";

export interface Curve {
  name: CurveName;
  order: bigint;
  orderBits: number;
  /** The size of a coordinate, and of a scalar. */
  bytes: number;
}

export interface Point {
  x: bigint;
  y: bigint;
}

export const CURVES: Readonly<Record<CurveName, Curve>> = {
  "P-256": {
    name: "P-256",
    order: 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n,
    orderBits: 256,
    bytes: 32,
  },
  "P-384": {
    name: "P-384",
    order:
      0xffffffffffffffffffffffffffffffffffffffffffffffffc7634d81f4372ddf581a0db248b0a77aecec196accc52973n,
    orderBits: 384,
    bytes: 48,
  },
  "P-521": {
    name: "P-521",
    order:
      0x1fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffa51868783bf2f966b7fcc0148f709a5d03bb5c9b8899c47aebb6fb71e91386409n,
    orderBits: 521,
    bytes: 66,
  },
};

/** Parses an uncompressed point: 4 ‖ x ‖ y (SEC 1 §2.3.4). */
export function pointOf(bytes: Uint8Array): Point {
  const half = (bytes.length - 1) / 2;
  return { x: bigOf(bytes.subarray(1, 1 + half)), y: bigOf(bytes.subarray(1 + half)) };
}
