// Builds the message types available to CEL programs from plain tables.
import { create, createFileRegistry, type Registry } from "@bufbuild/protobuf";
import {
  type DescriptorProto,
  DescriptorProtoSchema,
  EnumDescriptorProtoSchema,
  type FieldDescriptorProto,
  FieldDescriptorProto_Label,
  FieldDescriptorProto_Type,
  FieldDescriptorProtoSchema,
  FileDescriptorProtoSchema,
  file_google_protobuf_timestamp,
} from "@bufbuild/protobuf/wkt";

/** Field types: a scalar, `timestamp`, `map` (of strings), a message or enum of the table; `[]`: a list. */
type MessageFields = Readonly<Record<string, string>>;

export interface MessageTypes {
  /** Package of the names below, optional in programs; "": none. `Outer.Inner` is a nested type. */
  readonly package: string;
  /** The message that a program returns to allow the request. */
  readonly result: string;
  readonly messages: Readonly<Record<string, MessageFields>>;
  readonly enums?: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

const SCALARS: Readonly<Record<string, FieldDescriptorProto_Type>> = {
  string: FieldDescriptorProto_Type.STRING,
  bytes: FieldDescriptorProto_Type.BYTES,
  bool: FieldDescriptorProto_Type.BOOL,
  int: FieldDescriptorProto_Type.INT64,
  uint: FieldDescriptorProto_Type.UINT64,
};
const TIMESTAMP_FILE = "google/protobuf/timestamp.proto";

export function registryOf(types: MessageTypes): Registry {
  const { messages, enums = {} } = types;
  const outer = new Set(Object.keys(messages).map((name) => name.split(".", 1)[0] ?? ""));
  const file = create(FileDescriptorProtoSchema, {
    name: `${types.package}.proto`,
    package: types.package,
    syntax: "proto3",
    dependency: [TIMESTAMP_FILE],
    messageType: [...outer].map((name) => messageOf(types, name, name)),
    enumType: Object.entries(enums).map(([name, values]) =>
      create(EnumDescriptorProtoSchema, {
        name,
        value: Object.entries(values).map(([value, number]) => ({ name: value, number })),
      }),
    ),
  });
  return createFileRegistry(file, (name) =>
    name === TIMESTAMP_FILE ? file_google_protobuf_timestamp : undefined,
  );
}

/** @param path key in the table; a message that only contains nested types has no entry */
function messageOf(types: MessageTypes, path: string, name: string): DescriptorProto {
  const fields = types.messages[path] ?? {};
  const maps = Object.entries(fields).filter(([, type]) => type === "map");
  const inner = Object.keys(types.messages).filter((other) => other.startsWith(`${path}.`));
  return create(DescriptorProtoSchema, {
    name,
    field: Object.entries(fields).map(([field, type], at) => fieldOf(types, [path, field], type, at + 1)),
    nestedType: [
      ...inner.map((other) => messageOf(types, other, other.slice(path.length + 1))),
      ...maps.map(([field]) =>
        create(DescriptorProtoSchema, {
          name: entryOf(field),
          field: [textField("key", 1), textField("value", 2)],
          options: { mapEntry: true },
        }),
      ),
    ],
  });
}

/** The type behind a map, which protobuf writes as a list of pairs. */
function entryOf(field: string): string {
  return `${field}Entry`;
}

function textField(name: string, number: number): FieldDescriptorProto {
  return create(FieldDescriptorProtoSchema, {
    name,
    number,
    type: FieldDescriptorProto_Type.STRING,
    label: FieldDescriptorProto_Label.OPTIONAL,
  });
}

function fieldOf(
  types: MessageTypes,
  [message, name]: readonly [string, string],
  type: string,
  number: number,
): FieldDescriptorProto {
  const one = type.replace("[]", "");
  const { REPEATED, OPTIONAL } = FieldDescriptorProto_Label;
  return create(FieldDescriptorProtoSchema, {
    name,
    jsonName: name,
    number,
    label: type === "map" || one !== type ? REPEATED : OPTIONAL,
    ...typeOf(types, `${message}.${entryOf(name)}`, one),
  });
}

function typeOf(
  types: MessageTypes,
  entry: string,
  type: string,
): { type: FieldDescriptorProto_Type; typeName?: string } {
  const scalar = SCALARS[type];
  if (scalar !== undefined) return { type: scalar };
  const { MESSAGE, ENUM } = FieldDescriptorProto_Type;
  const prefix = types.package === "" ? "." : `.${types.package}.`;
  if (type === "timestamp") return { type: MESSAGE, typeName: ".google.protobuf.Timestamp" };
  if (type === "map") return { type: MESSAGE, typeName: `${prefix}${entry}` };
  const isEnum = types.enums !== undefined && Object.hasOwn(types.enums, type);
  return { type: isEnum ? ENUM : MESSAGE, typeName: `${prefix}${type}` };
}
