// These packages come without types.
declare module "delta-crdts" {
  interface Replica {
    apply(delta: unknown): void;
    state(): unknown;
    value(): unknown;
    [mutator: string]: (...values: any[]) => unknown;
  }
  function type(name: string): (id: string) => Replica;
  export = type;
}
declare module "delta-crdts-msgpack-codec" {
  export function encode(value: unknown): Buffer;
  export function decode(bytes: Buffer): unknown;
}
