minutes: 6
lights: [redis-primaries]
title: { en: One node and its limits, ar: العقدة الواحدة وحدودها }
text:
  en: |
    In session 1 you stored a text under a key. Redis calls that type a **string**, and it has others. A **hash** holds named fields, a **set** holds members without duplicates, and a **list** keeps its elements in order. Each type has its own commands. The example stores a shopping cart as a hash, with a quantity for each product.

    ::example cart

    `HSET` reports that it created two fields, and `HINCRBY` returns the new quantity of tea. The last command fails with `WRONGTYPE`, because `GET` reads only strings. The first word of a Redis error always names its kind.

    One Redis server is a **node**, and it runs one command at a time. That makes every command **atomic**: two clients that add to the same quantity can never overwrite each other. It also means that one slow command makes all other clients wait.

    A single node has three limits. Its data must fit into the memory of one machine, its commands run on one processor core, and when it stops, nothing answers. **Redis Cluster** addresses all three. It divides the keys among several primaries, which is called **sharding**, and it replaces a failed primary automatically. It has no coordinator and no proxy: clients talk to the nodes directly, and the nodes watch each other.

    ::picture capacity
  ar: |
    خزّنت في الجلسة 1 نصًا تحت مفتاح. يسمّي Redis هذا النوع **string**، وعنده أنواع أخرى: **hash** وفيه حقول مسمّاة، و**set** وفيه عناصر لا تتكرر، و**list** وفيه عناصر مرتبة. ولكل نوع أوامره. يخزّن المثال سلة مشتريات في hash، فيه كمية لكل منتج.

    ::example cart

    يذكر `HSET` أنه أنشأ حقلين، ويعيد `HINCRBY` الكمية الجديدة من الشاي. ويفشل الأمر الأخير بالخطأ `WRONGTYPE`، لأن `GET` لا يقرأ إلا النوع string. والكلمة الأولى في كل خطأ من Redis تدل على نوعه.

    خادم Redis الواحد اسمه **عقدة**، وهي تنفّذ أمرًا واحدًا في كل مرة. وبهذا يكون كل أمر **ذرّيًا** (atomic): فإذا زاد عميلان الكمية نفسها لم يكتب أحدهما فوق الآخر. ويعني ذلك أيضًا أن أمرًا بطيئًا واحدًا يجعل بقية العملاء ينتظرون.

    للعقدة الواحدة ثلاثة حدود: يجب أن تتسع ذاكرة جهاز واحد لبياناتها، وأوامرها تعمل على نواة معالج واحدة، وإذا توقفت لم يبقَ من يرد. ويعالج **Redis Cluster** الثلاثة معًا. فهو يقسم المفاتيح على عدة عقد primary، وهذا هو الـ **sharding**، ويعوّض تلقائيًا عقدة primary التي تتعطل. وليس فيه منسّق ولا وسيط: يتصل العملاء بالعقد مباشرة، وتراقب العقد بعضها بعضًا.

    ::picture capacity
mistake:
  en: |
    Choosing a cluster only to get failover. It also restricts commands with several keys, and it has only database 0. If your data fits into one node, a primary with replicas and Sentinel is simpler.
  ar: |
    اختيار الـ cluster من أجل الـ failover وحده. فهو يقيّد أيضًا الأوامر التي تذكر عدة مفاتيح، وليس فيه إلا قاعدة البيانات 0. فإذا اتسعت عقدة واحدة لبياناتك فالأبسط عقدة primary مع عقد replica وSentinel.
slides:
  - example: cart
    say:
      en: A **node** runs one command at a time, so every command is **atomic**. Each type, such as this **hash**, has its own commands.
      ar: تنفّذ **العقدة** أمرًا واحدًا في كل مرة، فكل أمر **ذرّي**. ولكل نوع أوامره، مثل هذا الـ **hash**.
  - picture: capacity
    title: { en: A cluster divides the keys, ar: الـ cluster يقسم المفاتيح }
    say:
      en: One node has one memory, one core and no stand-in. **Redis Cluster** divides the keys among primaries, and replaces one that fails.
      ar: للعقدة الواحدة ذاكرة واحدة ونواة واحدة ولا بديل لها. يقسم **Redis Cluster** المفاتيح على عقد primary، ويستبدل ما يتعطل منها.
notes:
  en: |
    Run the example and let the class explain the error. Ask what the other clients do while one command takes five seconds. They wait, however many cores the machine has. Session 8 comes back to this.
  ar: |
    نفّذ المثال ودع المتدربين يفسّرون الخطأ. اسأل: ماذا يفعل بقية العملاء حين يستغرق أمر واحد خمس ثوانٍ؟ ينتظرون، مهما كان عدد أنوية الجهاز. ونعود إلى هذا في الجلسة 8.
pictures:
  capacity:
    caption:
      {
        en: Each further primary adds its memory and its processor core.,
        ar: كل عقدة primary إضافية تضيف ذاكرتها ونواة معالجها.,
      }
    bars:
      - { label: { en: One node, ar: عقدة واحدة }, parts: [{ size: 8, say: 8 GB }] }
      - {
          label: { en: Three primaries, ar: ثلاث عقد primary },
          parts:
            [
              { size: 8, say: 8 GB, tone: good },
              { size: 8, say: 8 GB, tone: good },
              { size: 8, say: 8 GB, tone: good },
            ],
        }
examples:
  cart:
    redis: |
      HSET lesson:basket tea 1 honey 2
      HINCRBY lesson:basket tea 3
      HGETALL lesson:basket
      GET lesson:basket
    tidy: DEL lesson:basket
    fails: true
    expect: ['\(integer\) 4', '"honey"', WRONGTYPE]
