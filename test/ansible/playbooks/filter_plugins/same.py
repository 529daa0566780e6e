class FilterModule:
    def filters(self):
        return {
            "same": lambda value: value,
            "key_types": lambda value: ["int" if isinstance(key, int) else "str" for key in value],
        }
